/**
 * What a node counts, and how it is read. The data path adds to {@link akkord.protocol.metrics.Traffic}; everything else is
 * calculated when somebody asks. A {@link akkord.protocol.metrics.Reporter} gives families of values, which are written as text
 * for Prometheus and shown as JMX beans. Knows nothing else of Akkord.
 */
@NullMarked
package akkord.protocol.metrics;

import org.jspecify.annotations.NullMarked;
