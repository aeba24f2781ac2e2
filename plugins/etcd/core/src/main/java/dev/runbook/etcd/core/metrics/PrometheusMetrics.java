package dev.runbook.etcd.core.metrics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/** A parsed metrics response in the Prometheus text format, version 0.0.4. Comments and malformed lines are skipped. */
public record PrometheusMetrics(Map<String, List<MetricSample>> samples) {
    private static final Pattern LINE = Pattern.compile(
            "(?<name>[A-Za-z_:][\\w:]*)\\s*(?:\\{(?<labels>.*)})?\\s*(?<value>[^\\s{}]+)(?:\\s+-?\\d+)?");
    private static final Pattern UPPER_BOUND = Pattern.compile("(?:^|,)\\s*le=\"([^\"]*)\"");

    private record MetricSample(String labels, double value) {}

    /** A histogram bucket with the cumulative number of observations up to its upper bound. */
    private record HistogramBucket(double upperBound, double count) {}

    public static PrometheusMetrics parse(String text) {
        var samples = new HashMap<String, List<MetricSample>>();
        text.lines().map(String::strip).filter(line -> !line.startsWith("#")).forEach(line -> {
            var parts = LINE.matcher(line);
            if (parts.matches()) {
                var labels = parts.group("labels");
                samples.computeIfAbsent(parts.group("name"), _ -> new ArrayList<>())
                        .add(new MetricSample(labels == null ? "" : labels, parseNumber(parts.group("value"))));
            }
        });
        return new PrometheusMetrics(samples);
    }

    private static double parseNumber(String text) {
        try {
            return Double.parseDouble(text.endsWith("Inf") ? text + "inity" : text);
        } catch (NumberFormatException notANumber) {
            return Double.NaN;
        }
    }

    /** Returns the value of a counter or gauge that has no labels. */
    public OptionalDouble findValue(String name) {
        return samples.getOrDefault(name, List.of()).stream()
                .filter(sample -> sample.labels().isEmpty() && !Double.isNaN(sample.value()))
                .mapToDouble(MetricSample::value)
                .findFirst();
    }

    /** Returns the sum of a metric over all label combinations. */
    public double sumAcrossLabels(String name) {
        return samples.getOrDefault(name, List.of()).stream()
                .mapToDouble(MetricSample::value)
                .sum();
    }

    /**
     * Returns the increase in counters and histograms since an earlier scrape. If the etcd member restarted between the
     * scrapes, returns the increase since the restart.
     */
    public PrometheusMetrics computeDeltaSince(PrometheusMetrics earlier) {
        var start = "process_start_time_seconds";
        if (!findValue(start).equals(earlier.findValue(start))) {
            return this;
        }
        var deltas = new HashMap<String, List<MetricSample>>();
        samples.forEach((name, now) -> {
            var before = new HashMap<String, Double>();
            earlier.samples
                    .getOrDefault(name, List.of())
                    .forEach(sample -> before.put(sample.labels(), sample.value()));
            deltas.put(
                    name,
                    now.stream()
                            .map(sample -> new MetricSample(
                                    sample.labels(), sample.value() - before.getOrDefault(sample.labels(), 0.0)))
                            .toList());
        });
        return new PrometheusMetrics(deltas);
    }

    /** Returns a label value from an info metric (a sample with the value 1), which is how etcd reports versions. */
    public Optional<String> findInfoLabel(String name, String label) {
        var value = Pattern.compile("(?:^|,)\\s*" + Pattern.quote(label) + "=\"([^\"]*)\"");
        return samples.getOrDefault(name, List.of()).stream()
                .filter(sample -> sample.value() == 1)
                .flatMap(sample -> value.matcher(sample.labels()).results())
                .map(found -> found.group(1))
                .findFirst();
    }

    /**
     * Estimates a quantile by linear interpolation within a bucket, like Prometheus's histogram_quantile. If there are
     * several label sets, such as one per peer, returns the highest estimate. Returns empty if there are no
     * observations.
     *
     * @param rank the quantile, from 0 to 1
     */
    public OptionalDouble estimateQuantile(String histogram, double rank) {
        return estimateQuantiles(histogram, rank).max();
    }

    /** Estimates a quantile for each label set of a histogram. */
    public DoubleStream estimateQuantiles(String histogram, double rank) {
        var histograms = new HashMap<String, List<HistogramBucket>>();
        for (var sample : samples.getOrDefault(histogram + "_bucket", List.of())) {
            var bound = UPPER_BOUND.matcher(sample.labels());
            if (bound.find()) {
                var bucket = new HistogramBucket(parseNumber(bound.group(1)), sample.value());
                histograms
                        .computeIfAbsent(bound.replaceFirst(""), _ -> new ArrayList<>())
                        .add(bucket);
            }
        }
        return histograms.values().stream().flatMapToDouble(buckets -> estimateQuantile(buckets, rank).stream());
    }

    private static OptionalDouble estimateQuantile(List<HistogramBucket> buckets, double rank) {
        buckets.sort(Comparator.comparingDouble(HistogramBucket::upperBound));
        var targetCount = rank * buckets.getLast().count();
        if (!(targetCount > 0)) {
            return OptionalDouble.empty();
        }
        var below = new HistogramBucket(0, 0);
        for (var bucket : buckets) {
            if (bucket.count() >= targetCount) {
                // The last histogram bucket has no finite upper bound, so use the bound of the preceding bucket.
                double width = Double.isInfinite(bucket.upperBound()) ? 0 : bucket.upperBound() - below.upperBound();
                double offset = width * (targetCount - below.count()) / (bucket.count() - below.count());
                return OptionalDouble.of(below.upperBound() + offset);
            }
            below = bucket;
        }
        return OptionalDouble.empty();
    }
}
