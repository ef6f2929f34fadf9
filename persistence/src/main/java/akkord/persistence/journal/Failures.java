package akkord.persistence.journal;

import java.util.concurrent.TimeoutException;

/** Describes a failure by its root cause, which is the one that an operator can act on. */
final class Failures {

    private Failures() {}

    static String sentence(Throwable failure) {
        Throwable deepest = failure;
        while (deepest.getCause() != null) deepest = deepest.getCause();
        if (deepest instanceof TimeoutException) return "no majority confirmed it.";
        String message = deepest.getMessage();
        if (message == null || message.isBlank()) return deepest + ".";
        return message.endsWith(".") ? message : message + ".";
    }

    /** The failure's message, followed by its root cause. */
    static String reason(Throwable failure) {
        Throwable deepest = failure;
        while (deepest.getCause() != null) deepest = deepest.getCause();
        return deepest == failure ? String.valueOf(failure.getMessage()) : failure.getMessage() + ": " + deepest;
    }
}
