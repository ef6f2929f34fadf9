/**
 * The service Monitor, from which {@code /metrics} and the console take their numbers, and the sampling that feeds it and JMX. It
 * reads the views that partitions publish and sends them no message; its work is done on the one thread of {@code
 * akkord.metrics-dispatcher}. Groups and other nodes are asked through {@code MonitorContext}.
 */
@NullMarked
package akkord.protocol.services.monitor;

import org.jspecify.annotations.NullMarked;
