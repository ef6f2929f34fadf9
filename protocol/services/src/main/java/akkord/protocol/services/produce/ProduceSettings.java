package akkord.protocol.services.produce;

import java.time.Duration;

/** The bounds of writing, from the block {@code akkord.grpc}, where each is explained. */
public record ProduceSettings(
        int inFlightMax,
        long inFlightBytesMax,
        int waitingMax,
        int messageBytesMax,
        int batchDecompressedBytesMax,
        Duration answerSlack) {}
