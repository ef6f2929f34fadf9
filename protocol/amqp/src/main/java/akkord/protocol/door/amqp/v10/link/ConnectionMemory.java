package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import java.util.List;

/**
 * The memory that one connection holds. Event loop only.
 *
 * @param state sessions, links and unsettled deliveries
 * @param receiving messages whose last frame has not arrived
 * @param publishing messages that are being stored
 */
public record ConnectionMemory(
        MemoryBudget budget, CountedMemory state, CountedMemory receiving, CountedMemory publishing) {

    /** @param onEvicted closes a connection that has stalled in the middle of a message while others wait for memory */
    public static ConnectionMemory open(MemoryBudget budget, Runnable onEvicted) {
        return new ConnectionMemory(
                budget,
                new CountedMemory(budget.open(Pool.DOOR_CONNECTIONS)),
                new CountedMemory(budget.open(Pool.RECEIVING, onEvicted)),
                new CountedMemory(budget.open(Pool.IN_FLIGHT)));
    }

    /** Whether the connection may get another message that it must settle. */
    boolean isWithinShare() {
        return budget.isWithinShare(Pool.DOOR_CONNECTIONS, state.bytes());
    }

    public void close() {
        for (CountedMemory each : List.of(state, receiving, publishing))
            each.account().close();
    }
}
