package dev.runbook.etcd.metrics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/** A page in Prometheus's text format, version 0.0.4. Comments and lines of another form are skipped. */
public final class MetricsPage {
    private static final Pattern LINE = Pattern.compile(
            "(?<name>[A-Za-z_:][\\w:]*)\\s*(?:\\{(?<labels>.*)})?\\s*(?<value>[^\\s{}]+)(?:\\s+-?\\d+)?");
    private static final Pattern UPPER_BOUND = Pattern.compile("(?:^|,)\\s*le=\"([^\"]*)\"");

    /** @param labels as written, without braces */
    private record Sample(String labels, double value) {}

    /** Observations up to a bound, those of lower buckets included. */
    private record Bucket(double upperBound, double count) {}

    private final Map<String, List<Sample>> samples;

    private MetricsPage(Map<String, List<Sample>> samples) {
        this.samples = samples;
    }

    public static MetricsPage parse(String text) {
        var samples = new HashMap<String, List<Sample>>();
        text.lines().map(String::strip).filter(line -> !line.startsWith("#")).forEach(line -> {
            var parts = LINE.matcher(line);
            if (parts.matches()) {
                var labels = parts.group("labels");
                samples.computeIfAbsent(parts.group("name"), _ -> new ArrayList<>())
                        .add(new Sample(labels == null ? "" : labels, number(parts.group("value"))));
            }
        });
        return new MetricsPage(samples);
    }

    private static double number(String text) {
        return switch (text) {
            case "+Inf", "Inf" -> Double.POSITIVE_INFINITY;
            case "-Inf" -> Double.NEGATIVE_INFINITY;
            default -> finite(text);
        };
    }

    private static double finite(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException noNumber) {
            return Double.NaN;
        }
    }

    /** The value of a counter or gauge without labels. */
    public OptionalDouble value(String name) {
        return samples.getOrDefault(name, List.of()).stream()
                .filter(sample -> sample.labels().isEmpty() && !Double.isNaN(sample.value()))
                .mapToDouble(Sample::value)
                .findFirst();
    }

    /** The sum over all labels. */
    public double sum(String name) {
        return samples.getOrDefault(name, List.of()).stream()
                .mapToDouble(Sample::value)
                .sum();
    }

    /** What counters and histograms have counted since an earlier page, or since a restart between the two. */
    public MetricsPage since(MetricsPage earlier) {
        var start = "process_start_time_seconds";
        if (!value(start).equals(earlier.value(start))) {
            return this;
        }
        var counted = new HashMap<String, List<Sample>>();
        samples.forEach((name, now) -> {
            var before = new HashMap<String, Double>();
            earlier.samples
                    .getOrDefault(name, List.of())
                    .forEach(sample -> before.put(sample.labels(), sample.value()));
            counted.put(
                    name,
                    now.stream()
                            .map(sample -> new Sample(
                                    sample.labels(), sample.value() - before.getOrDefault(sample.labels(), 0.0)))
                            .toList());
        });
        return new MetricsPage(counted);
    }

    /** The label of the one sample that is 1, as etcd tells versions. */
    public Optional<String> labelOfOne(String name, String label) {
        var value = Pattern.compile("(?:^|,)\\s*" + Pattern.quote(label) + "=\"([^\"]*)\"");
        return samples.getOrDefault(name, List.of()).stream()
                .filter(sample -> sample.value() == 1)
                .flatMap(sample -> value.matcher(sample.labels()).results())
                .map(found -> found.group(1))
                .findFirst();
    }

    /**
     * A quantile of a histogram as Prometheus's histogram_quantile estimates it: by linear interpolation within a bucket. Of
     * several histograms that differ in their labels, such as one for each peer, the highest. Empty before the first
     * observation.
     *
     * @param rank 0 to 1
     */
    public OptionalDouble quantile(String histogram, double rank) {
        return quantiles(histogram, rank).max();
    }

    /** The same of each of them. */
    public DoubleStream quantiles(String histogram, double rank) {
        var histograms = new HashMap<String, List<Bucket>>();
        for (var sample : samples.getOrDefault(histogram + "_bucket", List.of())) {
            var bound = UPPER_BOUND.matcher(sample.labels());
            if (bound.find()) {
                var bucket = new Bucket(number(bound.group(1)), sample.value());
                histograms
                        .computeIfAbsent(bound.replaceFirst(""), _ -> new ArrayList<>())
                        .add(bucket);
            }
        }
        return histograms.values().stream().flatMapToDouble(buckets -> quantile(buckets, rank).stream());
    }

    private static OptionalDouble quantile(List<Bucket> buckets, double rank) {
        buckets.sort(Comparator.comparingDouble(Bucket::upperBound));
        var wanted = rank * buckets.getLast().count();
        if (!(wanted > 0)) {
            return OptionalDouble.empty();
        }
        var below = new Bucket(0, 0);
        for (var bucket : buckets) {
            if (bucket.count() >= wanted) {
                // Nothing is known above the last finite bound.
                return OptionalDouble.of(
                        Double.isInfinite(bucket.upperBound())
                                ? below.upperBound()
                                : below.upperBound()
                                        + (bucket.upperBound() - below.upperBound())
                                                * (wanted - below.count())
                                                / (bucket.count() - below.count()));
            }
            below = bucket;
        }
        return OptionalDouble.empty();
    }
}
