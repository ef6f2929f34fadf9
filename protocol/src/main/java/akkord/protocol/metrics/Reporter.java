package akkord.protocol.metrics;

import java.util.List;

/** A part of the node that has metrics. Asked by one thread at a time, and never by one of the data path. */
@FunctionalInterface
public interface Reporter {

    List<Family> report();
}
