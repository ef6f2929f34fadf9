package akkord.protocol.services.mirror.source;

/** @param responseBytesMax a longer response ends the connection before memory is taken for it */
public record SourceLimits(int timeoutMillis, int responseBytesMax) {}
