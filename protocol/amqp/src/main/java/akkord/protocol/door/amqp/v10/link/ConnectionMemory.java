package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.SteppedAccount;
import akkord.protocol.memory.core.Pool;
import java.util.List;

/**
 * The memory that one connection holds. Event loop only.
 *
 * @param state sessions, links and unsettled deliveries
 * @param receiving messages whose last frame has not arrived
 * @param publishing messages that are being stored
 */
public record ConnectionMemory(SteppedAccount state, SteppedAccount receiving, SteppedAccount publishing) {

    /** @param onEvicted closes a connection that has stalled in the middle of a message while others wait for memory */
    public static ConnectionMemory open(MemoryBudget budget, Runnable onEvicted) {
        return new ConnectionMemory(
                new SteppedAccount(budget.open(Pool.DOOR_CONNECTIONS)),
                new SteppedAccount(budget.open(Pool.RECEIVING, onEvicted)),
                new SteppedAccount(budget.open(Pool.IN_FLIGHT)));
    }

    public void close() {
        List.of(state, receiving, publishing).forEach(SteppedAccount::close);
    }
}
