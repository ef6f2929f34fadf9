package akkord.protocol.sql;

/** A statement was refused or has failed. The message is meant for the client. */
public final class SqlFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final SqlState state;
    private final String message;
    private final String hint;
    private final int position;

    public SqlFailure(SqlState state, String message) {
        this(state, message, "", 0);
    }

    public SqlFailure(SqlState state, String message, String hint, int position) {
        super(message, null, false, false);
        this.state = state;
        this.message = message;
        this.hint = hint;
        this.position = position;
    }

    public SqlFailure withHint(String newHint) {
        return new SqlFailure(state, message, newHint, position);
    }

    public SqlFailure at(int newPosition) {
        return new SqlFailure(state, message, hint, newPosition);
    }

    /** For an error in a part of a statement that is preceded by so many characters. */
    public SqlFailure after(int characters) {
        return position == 0 ? this : at(position + characters);
    }

    public SqlState state() {
        return state;
    }

    @Override
    public String getMessage() {
        return message;
    }

    /** Empty if there is none. */
    public String hint() {
        return hint;
    }

    /** In code points from 1; 0 if unknown. */
    public int position() {
        return position;
    }
}
