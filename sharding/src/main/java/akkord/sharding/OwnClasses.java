package akkord.sharding;

import java.io.File;
import java.io.IOException;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Loads the classes of the node without initializing them. A single node uses only some of them. The others
 * (following, failover) would otherwise be read from the jars at the moment when other nodes wait for this one.
 */
final class OwnClasses {

    private static final String JAR_PREFIX = "akkord-";
    /** Its classes run in the SQL engine's process, and need DuckDB, which is not on the node's class path. */
    private static final String ENGINE_JAR_PREFIX = "akkord-protocol-engine-";

    private static final String CLASS_SUFFIX = ".class";

    /** The whole archive is resident in every node, so it gets only those of these large classes that the rehearsal uses. */
    private static final String GENERATED_PREFIX = "akkord/protocol/grpc/";

    private OwnClasses() {}

    /** Returns the number of classes loaded. */
    static int load() throws IOException {
        int count = 0;
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            File jar = new File(entry);
            boolean isOwn =
                    jar.getName().startsWith(JAR_PREFIX) && !jar.getName().startsWith(ENGINE_JAR_PREFIX);
            if (isOwn && jar.isFile()) count += load(jar);
        }
        return count;
    }

    private static int load(File jar) throws IOException {
        int count = 0;
        try (JarFile file = new JarFile(jar)) {
            for (JarEntry entry : (Iterable<JarEntry>) file.stream()::iterator) {
                String path = entry.getName();
                if (!path.endsWith(CLASS_SUFFIX) || path.endsWith("-info.class")) continue;
                String name = path.substring(0, path.length() - CLASS_SUFFIX.length());
                if (name.startsWith(GENERATED_PREFIX)) continue;
                Class.forName(name.replace('/', '.'), false, OwnClasses.class.getClassLoader());
                count++;
            }
        } catch (ClassNotFoundException gone) {
            throw new IOException(jar + " has changed while it was read", gone);
        }
        return count;
    }
}
