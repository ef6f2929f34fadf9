package akkord.sharding.node;

import akkord.protocol.security.authorization.AuditLog;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@code akkord.log-level}, unless the operator brings a logging configuration of his own. */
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
        // the story is told at info: a quieter node tells none
        set("akkord.cluster", wanted);
        // at debug also what the libraries say
        boolean curious = !wanted.isGreaterOrEqual(Level.INFO);
        set(
                Logger.ROOT_LOGGER_NAME,
                curious ? Level.INFO : wanted.isGreaterOrEqual(Level.ERROR) ? Level.ERROR : Level.WARN);
    }

    /** Another thread may be starting the logging, under this lock: until then loggers are stand-ins without a level. */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // it is SLF4J's lock that must be waited for
    private static void set(String name, Level level) {
        synchronized (LoggerFactory.class) {
            if (LoggerFactory.getLogger(name) instanceof Logger logger) logger.setLevel(level);
        }
    }
}
