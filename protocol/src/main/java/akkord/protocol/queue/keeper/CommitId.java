package akkord.protocol.queue.keeper;

/** The transaction whose outcome decides whether some settlements count. Its coordinator knows the outcome by these three. */
public record CommitId(String transactionalId, long producerId, short epoch) {

    /** The prefix of the transactional ids that nodes create for the commits of queues. */
    public static final String ID_PREFIX = "akkord-queues-";
}
