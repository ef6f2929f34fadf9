package akkord.protocol.door.kafka.connection;

import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;

/** The memory limits that all connections of a listener share. */
record SharedMemory(PartialRequests partialRequests, UnsentAnswers unsentAnswers) {

    static SharedMemory of(ListenerSettings settings, MemoryLimits budget) {
        return new SharedMemory(
                new PartialRequests(Math.min(settings.partialRequestBytesMax(), budget.max(Pool.KAFKA_RECEIVING))),
                new UnsentAnswers(Math.min(settings.unsentAnswerBytesMax(), budget.max(Pool.KAFKA_IN_FLIGHT) / 2)));
    }
}
