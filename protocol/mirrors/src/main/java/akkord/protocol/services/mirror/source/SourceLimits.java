package akkord.protocol.services.mirror.source;

import akkord.protocol.memory.MemoryBudget;

/** @param responseBytesMax a longer response ends the connection before memory is taken for it */
public record SourceLimits(int timeoutMillis, int responseBytesMax, MemoryBudget memory) {}
