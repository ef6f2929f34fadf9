package akkord.protocol.door.postgres;

import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.services.node.NodeServices;

/** The state that the door's connections share. The limits are those of {@code akkord.postgres}. */
record PostgresContext(
        NodeServices services,
        MemoryBudget memory,
        CancelKeys cancelKeys,
        int messageBytesMax,
        long sessionBytesMax,
        String version) {}
