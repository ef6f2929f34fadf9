/**
 * Durable queues on one node: publishing, consumers, administration, and the reports from led partitions to their keepers. Checks no
 * rights. May use {@code produce}, {@code topic}, {@code transaction} and {@code common}.
 */
@NullMarked
package akkord.protocol.services.queue.durable;

import org.jspecify.annotations.NullMarked;
