package akkord.protocol.services.fetch;

import java.time.Duration;

/** The bounds of fetches, from the block {@code akkord.grpc}, where each is explained. */
public record FetchSettings(
        int bytesDefault,
        int bytesMax,
        long inFlightBytesMax,
        int bytesLeast,
        int streamsReadingMax,
        Duration waitMax,
        int batchDecompressedBytesMax) {

    /** @param asked the request's {@code max_bytes}, which is unsigned */
    int bytesMax(int asked) {
        if (asked == 0) return bytesDefault;
        return asked < 0 ? bytesMax : Math.min(asked, bytesMax);
    }
}
