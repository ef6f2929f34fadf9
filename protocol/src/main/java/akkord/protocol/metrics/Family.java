package akkord.protocol.metrics;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;

/** The series of one metric, numbered from 0. */
public sealed interface Family {

    Metric metric();

    int size();

    /** The values of a series' labels, in the order of the metric's; none for the sum over all. */
    IntFunction<List<String>> labels();

    record Numbers(Metric metric, int size, IntFunction<List<String>> labels, IntToDoubleFunction values)
            implements Family {}

    record Summaries(Metric metric, int size, IntFunction<List<String>> labels, List<Durations.Summary> values)
            implements Family {}
}
