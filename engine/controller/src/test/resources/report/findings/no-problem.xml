<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite id="0" package="runbook" name="validate restore.yml: problems" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="1" failures="0" errors="0" skipped="0" time="5.600">
<properties/>
<testcase classname="restore.yml" name="checks passed" time="5.600"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
</testsuites>
