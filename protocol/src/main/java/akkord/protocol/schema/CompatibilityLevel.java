package akkord.protocol.schema;

/** Which earlier versions a new version of a subject must be able to exchange records with. The journal stores these names. */
public enum CompatibilityLevel {
    NONE(false, false, false),
    BACKWARD(true, false, false),
    BACKWARD_TRANSITIVE(true, false, true),
    FORWARD(false, true, false),
    FORWARD_TRANSITIVE(false, true, true),
    FULL(true, true, false),
    FULL_TRANSITIVE(true, true, true);

    private final boolean backward;
    private final boolean forward;
    private final boolean transitive;

    CompatibilityLevel(boolean backward, boolean forward, boolean transitive) {
        this.backward = backward;
        this.forward = forward;
        this.transitive = transitive;
    }

    /** Whether the new schema must read records of the earlier ones. */
    public boolean isBackward() {
        return backward;
    }

    /** Whether the earlier schemas must read records of the new one. */
    public boolean isForward() {
        return forward;
    }

    /** Whether all versions are compared, instead of only the latest. */
    public boolean isTransitive() {
        return transitive;
    }
}
