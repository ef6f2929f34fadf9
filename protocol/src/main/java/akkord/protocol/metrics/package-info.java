/**
 * A node's metrics. The data path adds to {@link akkord.protocol.metrics.Traffic}; everything else is computed on
 * demand. A {@link akkord.protocol.metrics.Reporter} returns families of values, which are written as text for
 * Prometheus and shown as JMX beans. Knows nothing else of Akkord.
 */
@NullMarked
package akkord.protocol.metrics;

import org.jspecify.annotations.NullMarked;
