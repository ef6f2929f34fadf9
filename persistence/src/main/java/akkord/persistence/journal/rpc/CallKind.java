package akkord.persistence.journal.rpc;

/** The kinds of request between the journal's nodes. The numbers are part of the wire format and are never reused. */
public final class CallKind {

    public static final byte REQUEST_VOTE = 1;
    public static final byte APPEND_ENTRIES = 2;
    public static final byte INSTALL_SNAPSHOT = 3;
    public static final byte START_LEADER_ELECTION = 4;
    /** To the leader. Request: an {@code Entry}. Response: an {@code AppendedEntry}. */
    public static final byte APPEND = 5;
    /** To the leader. Request: a {@code VoterChange}. The response is empty. */
    public static final byte CHANGE_VOTERS = 6;

    /**
     * The request is empty. Response: the highest kind of {@code Operation} that the node knows. Older nodes refuse it.
     */
    public static final byte KNOWN_OPERATIONS = 7;
    /** To any voter. Request: a persistence id. Response: its history, encoded by {@code StateFile.encodeOne}. */
    public static final byte READ = 8;

    private CallKind() {}
}
