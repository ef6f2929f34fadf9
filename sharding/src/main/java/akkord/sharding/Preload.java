package akkord.sharding;

import akkord.protocol.door.grpc.GrpcDoor;
import akkord.sharding.settings.LibraryDefaults;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import org.slf4j.LoggerFactory;

/**
 * Runs independent startup work on background threads: reading the libraries' default settings (cached per class
 * loader), initializing logging, and loading the gRPC server's classes. A thread that needs one of these meanwhile
 * blocks until it is ready.
 */
final class Preload {

    private Preload() {}

    static void begin() {
        quietWhileLoggingBegins();
        daemon("akkord-preload-defaults", Preload::defaults);
        daemon("akkord-preload-door", GrpcDoor::preload);
        daemon("akkord-preload-logging", () -> LoggerFactory.getLogger(Main.class));
    }

    /**
     * Silences SLF4J's notice on standard error that it replays events logged during its initialization. SLF4J's errors
     * are still printed.
     */
    private static void quietWhileLoggingBegins() {
        System.getProperties().putIfAbsent("slf4j.internal.verbosity", "ERROR");
    }

    private static void defaults() {
        try {
            ConfigFactory.defaultReferenceUnresolved(LibraryDefaults.loader());
            ConfigFactory.defaultReference(LibraryDefaults.loader());
        } catch (ConfigException e) {
            // The main thread gets the same error and reports it.
            LoggerFactory.getLogger(Preload.class).debug("the defaults cannot be read", e);
        }
    }

    private static void daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.start();
    }
}
