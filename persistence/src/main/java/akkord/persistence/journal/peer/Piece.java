package akkord.persistence.journal.peer;

/**
 * A part of a request or response: the Akka message between the journal's nodes.
 *
 * @param call the caller's correlation id
 * @param kind the kind of request, or {@link #ANSWER} or {@link #FAILURE}
 * @param number the index of this piece, from 0
 * @param count the number of pieces
 */
record Piece(long call, byte kind, int number, int count, byte[] bytes) {

    static final byte ANSWER = 0;
    /** The bytes are an error message. */
    static final byte FAILURE = -1;

    boolean isAnswer() {
        return kind == ANSWER || kind == FAILURE;
    }
}
