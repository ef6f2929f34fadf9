package akkord.persistence.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure of the object store. The message names the object. */
public final class StoreException extends IOException {

    private static final long serialVersionUID = 1L;

    /** The kind of failure, from which a caller decides whether to retry. */
    public enum Kind {
        /** The object is missing, or is not what was stored. */
        BAD_OBJECT,
        /** The settings are wrong: the keys, the bucket, the folder or its permissions. */
        MISCONFIGURED,
        /** A retry may succeed. */
        UNAVAILABLE
    }

    private final Kind kind;

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public static StoreException damaged(String name, String what) {
        return new StoreException(Kind.BAD_OBJECT, "the object " + name + " is damaged: " + what, null);
    }

    static StoreException missing(String name) {
        return new StoreException(Kind.BAD_OBJECT, "the object " + name + " is missing", null);
    }

    public Kind kind() {
        return kind;
    }
}
