package akkord.persistence.journal.rpc;

/** What the journal's nodes ask of each other. On the wire: numbers are never used again. */
public final class CallKind {

    public static final byte REQUEST_VOTE = 1;
    public static final byte APPEND_ENTRIES = 2;
    public static final byte INSTALL_SNAPSHOT = 3;
    public static final byte START_LEADER_ELECTION = 4;
    /** Of the leader: an {@code Entry}; answered by {@code AppendedEntry}. */
    public static final byte APPEND = 5;
    /** Of the leader: a {@code VoterChange}; answered by nothing. */
    public static final byte CHANGE_VOTERS = 6;

    /** Nothing; answered by the highest kind of {@code Operation} that the node knows. Older ones refuse. */
    public static final byte KNOWN_OPERATIONS = 7;
    /** Of any voter: a persistence id; answered by what there is of it, as {@code StateFile.encodeOne}. */
    public static final byte READ = 8;

    private CallKind() {}
}
