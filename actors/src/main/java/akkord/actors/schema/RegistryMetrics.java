package akkord.actors.schema;

import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import java.util.List;

/** The registry's size after a batch of commands. */
public record RegistryMetrics(int schemas, int subjects, long heapBytes, long heapBytesMax) implements Reporter {

    private static final Metric SCHEMAS = gauge("schemas", "Schemas, including soft-deleted ones.");
    private static final Metric SUBJECTS = gauge("subjects", "Subjects, including soft-deleted ones.");
    private static final Metric HEAP = gauge("heap_bytes", "The registry's estimate of the most heap that it takes.");
    private static final Metric HEAP_MAX = gauge("heap_max_bytes", "The estimate at which new versions are refused.");

    private static Metric gauge(String name, String help) {
        return Metric.named(Kind.GAUGE, "akkord_schema_registry_" + name, help);
    }

    @Override
    public List<Family> report() {
        return List.of(SCHEMAS.is(schemas), SUBJECTS.is(subjects), HEAP.is(heapBytes), HEAP_MAX.is(heapBytesMax));
    }
}
