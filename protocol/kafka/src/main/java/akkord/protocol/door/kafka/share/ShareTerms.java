package akkord.protocol.door.kafka.share;

import akkord.protocol.door.kafka.fetch.FetchTerms;
import org.apache.kafka.common.message.ShareFetchRequestData;

/**
 * The limits of a share fetch, over all its partitions.
 *
 * @param bytes the byte limits and the maximum wait
 * @param recordsMax the most offsets to acquire
 * @param strict whether {@code recordsMax} is exact; otherwise the last batch may be acquired to its end (KIP-1206)
 */
record ShareTerms(FetchTerms bytes, int recordsMax, boolean strict) {

    private static final byte RECORD_LIMIT = 1;

    /** @param nodeBytesMax the node's own limit for one answer */
    static ShareTerms of(ShareFetchRequestData request, int nodeBytesMax, byte isolation) {
        FetchTerms bytes =
                FetchTerms.of(request.maxWaitMs(), request.minBytes(), request.maxBytes(), nodeBytesMax, isolation);
        return new ShareTerms(bytes, Math.max(0, request.maxRecords()), request.shareAcquireMode() == RECORD_LIMIT);
    }
}
