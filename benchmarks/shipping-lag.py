#!/usr/bin/python3
"""Usage: shipping-lag.py PID LOG-DIRECTORY PHASE-FILE SERVICE-LOG

Samples the service of `protect` until it exits. The lag is the age of the oldest acknowledged write that the store may lack.
Prints the peaks for each phase, and for each duty within that phase. Standard error gets the service's log with the time of
each line, and every lag above 7 s.
"""
import collections
import glob
import re
import sys
import time

pid, directory, phase_file, service_log = sys.argv[1:]
COMMANDS = {"--drill": "drill", "verify": "verification", "prune": "pruning"}
peaks = collections.defaultdict(lambda: (0, 0, 0))


def read(path):
    try:
        with open(path) as file:
            return file.read()
    except OSError:
        return ""


def read_megabytes(process):
    """Returns the resident memory without mapped files, or 0 for a process that has exited."""
    return sum(int(size) for size in re.findall(r"RssAnon:\s+(\d+)", read(f"/proc/{process}/status"))) / 1000


def list_duties(threads, children):
    duties = {"backup"} if any(read(thread + "/comm") == "backup\n" for thread in threads) else set()
    for child in children:
        words = read(f"/proc/{child}/cmdline").split("\0")
        duties.update([duty for word, duty in COMMANDS.items() if word in words][:1])
    return sorted(duties)


shipped, lag = 0, 0
with open(service_log) as notes:
    while memory := read_megabytes(pid):
        threads = glob.glob(f"/proc/{pid}/task/*")
        children = " ".join(read(thread + "/children") for thread in threads).split()
        duties, phase = list_duties(threads, children), read(phase_file).strip()
        # The name of a piece has the time before which it has every acknowledged write.
        newest = max(int(re.search(r"-t(\d+)-s", name)[1]) for name in glob.glob(directory + "/*/*.zst.age")) / 1000
        if newest > shipped:
            lag = time.time() - shipped if shipped else 0
            if lag > 7:
                print(time.strftime("%T"), f"lag of {lag:.1f} s:", phase, *duties, file=sys.stderr)
        else:
            lag = time.time() - shipped
        shipped = newest
        sample = (lag, memory, sum(map(read_megabytes, children)))
        for name in [phase, *(f"{phase}, during {duty}" for duty in duties)]:
            peaks[name] = tuple(map(max, peaks[name], sample))
        for line in notes.readlines():
            print(time.strftime("%T"), line, end="", file=sys.stderr)
        time.sleep(0.25)
for name, peak in peaks.items():
    print("== %s: lag %.1f s, service %.0f MB, its commands %.0f MB" % (name, *peak))
