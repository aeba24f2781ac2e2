<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite id="0" package="runbook" name="plan restore.yml: problems" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="1" failures="0" errors="0" skipped="0" time="0.900">
<properties/>
<testcase classname="restore.yml" name="checks passed" time="0.900"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
<testsuite id="1" package="runbook" name="plan restore.yml: 1. Turn | it *up*" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="1" failures="0" errors="0" skipped="0" time="0.000">
<properties/>
<testcase classname="1. Turn | it *up*" name="cp1" time="0.000"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
<testsuite id="2" package="runbook" name="plan restore.yml: 2. wait-for" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="3" failures="0" errors="0" skipped="0" time="0.000">
<properties/>
<testcase classname="2. wait-for" name="cp1" time="0.000"></testcase>
<testcase classname="2. wait-for" name="cp2" time="0.000"></testcase>
<testcase classname="2. wait-for" name="cp3" time="0.000"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
<testsuite id="3" package="runbook" name="plan restore.yml: 3. commit" timestamp="2026-01-02T03:04:05" hostname="ci-7" tests="3" failures="0" errors="0" skipped="0" time="0.000">
<properties/>
<testcase classname="3. commit" name="cp1" time="0.000"></testcase>
<testcase classname="3. commit" name="cp2" time="0.000"></testcase>
<testcase classname="3. commit" name="cp3" time="0.000"></testcase>
<system-out></system-out>
<system-err/>
</testsuite>
</testsuites>
