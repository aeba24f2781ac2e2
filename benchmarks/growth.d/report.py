"""Prints the measurements of benchmarks/growth as a Markdown table. Exits with status 1 if a row has failed."""

import statistics
import sys
from collections import defaultdict

SECONDS, CPU_SECONDS, MEBIBYTES = range(3)


def compute_medians(samples, column):
    """Returns the median at each scale, or nothing if the column was not measured."""
    return [statistics.median(sample[column] for sample in runs) for runs in samples.values() if column < len(runs[0])]


def format_values(values, digits):
    return " → ".join(f"{value:.{digits}f}" for value in values)


def format_growth(values):
    return f"{values[1] / values[0]:.1f}" if len(values) == 2 and values[0] else ""


rows = defaultdict(lambda: defaultdict(lambda: defaultdict(list)))
inputs = defaultdict(dict)
failures = []
with open(sys.argv[1]) as results:
    for line in results:
        match line.rstrip("\n").split("\t"):
            case "failed", names:
                failures.append(names)
            case name, scale, description, tool, milliseconds, usage:
                sample = [int(milliseconds) / 1000]
                if usage:
                    user, system, kibibytes = map(float, usage.split())
                    sample += user + system, kibibytes / 1024
                rows[name][tool][scale].append(sample)
                inputs[name][scale] = description

print("| Command | Input | Tool | Seconds | Growth | CPU seconds | CPU growth | MiB | `runbook` / tool |")
print("|---" * 9 + "|")
for name, tools in rows.items():
    ours = compute_medians(tools["runbook"], SECONDS)
    for tool, samples in tools.items():
        seconds, cpu, memory = (compute_medians(samples, column) for column in (SECONDS, CPU_SECONDS, MEBIBYTES))
        ratios = [own / other for own, other in zip(ours, seconds)] if tool != "runbook" and len(ours) == len(seconds) else []
        cells = [name, " → ".join(inputs[name].values())] if tool == "runbook" else ["", ""]
        cells += tool, format_values(seconds, 2), format_growth(seconds), format_values(cpu, 2), format_growth(cpu)
        cells += format_values(memory, 0), format_values(ratios, 2)
        print(f"| {' | '.join(cells)} |")
if failures:
    sys.exit("".join(f"\nbenchmarks: failed: {names}" for names in dict.fromkeys(failures)))
