package akkord.protocol.services.transaction;

/** The transactional write state of one unary or streaming call. */
public record WritingCall(WrittenPositions positions, RetriedAppends appends) {

    public static WritingCall begin(TransactionsSettings settings) {
        return new WritingCall(new WrittenPositions(), new RetriedAppends(settings.retryAfter()));
    }
}
