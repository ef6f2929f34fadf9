package akkord.sharding.node;

import akkord.protocol.security.authorization.AuditLog;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@code akkord.log-level}, unless the operator supplies a logging configuration. */
public final class LogLevels {

    private LogLevels() {}

    /** @param which {@code akkord.security.audit}; "none" leaves the level to the log's configuration */
    static void audit(String which) {
        if (which.equals("none")) return;
        Level level =
                switch (which) {
                    case "refused" -> Level.INFO;
                    case "all" -> Level.DEBUG;
                    default ->
                        throw new StartFailedException(
                                "akkord.security.audit is \"" + which + "\", expected none, refused or all");
                };
        set(AuditLog.LOGGER, level);
    }

    /** @param level as in the settings, such as {@code debug} */
    public static void apply(String level) {
        if (System.getProperty("logback.configurationFile") != null) return;
        Level wanted = Level.toLevel(level);
        set("akkord", wanted);
        // cluster events are logged at info, so a higher level hides them
        set("akkord.cluster", wanted);
        // at debug and trace, also show the libraries' info messages
        boolean curious = !wanted.isGreaterOrEqual(Level.INFO);
        set(
                Logger.ROOT_LOGGER_NAME,
                curious ? Level.INFO : wanted.isGreaterOrEqual(Level.ERROR) ? Level.ERROR : Level.WARN);
    }

    /**
     * Takes the lock under which another thread may be initializing SLF4J. Until that is done, loggers are substitutes
     * without a level.
     */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // it is SLF4J's lock that must be waited for
    private static void set(String name, Level level) {
        synchronized (LoggerFactory.class) {
            if (LoggerFactory.getLogger(name) instanceof Logger logger) logger.setLevel(level);
        }
    }
}
