package akkord.protocol.services.transaction;

/** What one call, of one request or a stream of them, writes in transactions. */
public record WritingCall(WrittenPositions positions, RetriedAppends appends) {

    public static WritingCall begin(TransactionsSettings settings) {
        return new WritingCall(new WrittenPositions(), new RetriedAppends(settings.retryAfter()));
    }
}
