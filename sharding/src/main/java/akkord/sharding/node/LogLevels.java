package akkord.sharding.node;

import akkord.protocol.security.authorization.AuditLog;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@code akkord.log-level}, unless the operator brings a logging configuration of his own. */
public final class LogLevels {

    private LogLevels() {}

    /** @param which {@code akkord.security.audit}; "none" leaves the level to the log's configuration */
    @SuppressWarnings("LockOnNonEnclosingClassLiteral") // it is SLF4J's lock that must be waited for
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
        // another thread may be starting the logging, under this lock: until then loggers are stand-ins without a level
        synchronized (LoggerFactory.class) {
            if (LoggerFactory.getLogger(AuditLog.LOGGER) instanceof Logger audit) audit.setLevel(level);
        }
    }

    /** @param level as in the settings, such as {@code debug} */
    public static void apply(String level) {
        if (System.getProperty("logback.configurationFile") != null) return;
        Level wanted = Level.toLevel(level);
        if (LoggerFactory.getLogger("akkord") instanceof Logger own) own.setLevel(wanted);
        // the story is told at info: a quieter node tells none
        if (LoggerFactory.getLogger("akkord.cluster") instanceof Logger story) story.setLevel(wanted);
        // at debug also what the libraries say
        boolean curious = !wanted.isGreaterOrEqual(Level.INFO);
        if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root)
            root.setLevel(curious ? Level.INFO : wanted.isGreaterOrEqual(Level.ERROR) ? Level.ERROR : Level.WARN);
    }
}
