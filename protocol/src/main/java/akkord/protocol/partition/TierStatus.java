package akkord.protocol.partition;

/**
 * The tiers of a partition, as its leader knows them.
 *
 * @param isLoaded false until a new leader has loaded the list of remote segments; the numbers are 0 until then
 * @param uploadOffset the first offset that is neither in the object store nor deleted
 * @param lastRemoteEpoch the leader epoch of the last remote record; -1 if there is none
 * @param totalBytes the size of the whole log; records in both tiers count once
 * @param lagBytes the size of the closed segments that wait for their upload
 * @param error why the last upload failed; empty if it succeeded
 */
public record TierStatus(
        boolean isLoaded,
        long uploadOffset,
        int lastRemoteEpoch,
        int remoteSegments,
        long remoteBytes,
        long totalBytes,
        int lagSegments,
        long lagBytes,
        String error) {

    public static final TierStatus LOADING = new TierStatus(false, 0, -1, 0, 0, 0, 0, 0, "");
}
