/**
 * The typed values of AMQP and JMS, and their form in record headers. All doors convert messages through {@code MessageFields}, so
 * that properties and headers keep their types between protocols. May use {@code queue}.
 */
@NullMarked
package akkord.protocol.queue.field;

import org.jspecify.annotations.NullMarked;
