package akkord.protocol.services.backup;

import akkord.protocol.grpc.v1.RestoreBatchesRequest;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/** Splits a request of {@code Backups/RestoreBatches} into parts that each fit a gRPC message. */
public final class BatchParts {

    private static final int PART_BYTES = 256 << 10;

    private BatchParts() {}

    public static List<RestoreBatchesRequest> of(RestoreBatchesRequest whole) {
        ByteString all = whole.getBatches();
        List<RestoreBatchesRequest> parts = new ArrayList<>();
        parts.add(
                whole.toBuilder().setBytes(all.size()).setBatches(part(all, 0)).build());
        for (int at = PART_BYTES; at < all.size(); at += PART_BYTES)
            parts.add(
                    RestoreBatchesRequest.newBuilder().setBatches(part(all, at)).build());
        return parts;
    }

    private static ByteString part(ByteString all, int from) {
        return all.substring(from, Math.min(all.size(), from + PART_BYTES));
    }
}
