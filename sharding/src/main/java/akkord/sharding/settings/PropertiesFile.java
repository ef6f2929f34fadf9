package akkord.sharding.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Parses a properties file as Kafka does. HOCON would drop names that are prefixes of others. */
final class PropertiesFile {

    /** Also matches renamed files such as {@code SERVER.PROPERTIES} and {@code server.properties.txt}. */
    private static final Pattern NAME = Pattern.compile("(?i).*\\.properties(?!.*\\.(conf|json)$)(\\W.*)?");

    /** Java takes single backslashes for escapes, so this would name another folder. */
    private static final Pattern WINDOWS_PATH = Pattern.compile("^[^=]*=\\s*[A-Za-z]:\\\\[^\\\\]");

    /** No-break and zero-width spaces, which get copied from web pages. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\h\\p{Cf}&&[^ \\t]]");

    private static final Pattern QUOTED_OR_COMMENTED = Pattern.compile("[\"'\\p{Pi}].*[\"'\\p{Pf}]|.*\\s#.*");

    private PropertiesFile() {}

    static boolean isPropertiesFile(Path file) {
        return NAME.matcher(String.valueOf(file.getFileName())).matches();
    }

    /**
     * @param blocks names that begin with one of these are paths; every other name is one key
     * @param remark receives a warning for each value that contains quotes or a comment, probably by mistake
     */
    static Config parse(Path file, String text, List<String> blocks, Consumer<String> remark) throws IOException {
        List<String> lines = text.lines().toList();
        for (int index = 0; index < lines.size(); index++)
            check(lines.get(index).strip(), file + ": " + (index + 1));
        Properties read = new Properties();
        try {
            read.load(new StringReader(text));
        } catch (IllegalArgumentException escape) {
            throw new SettingsException("ill-formed configuration: " + file + ": write a backslash twice", escape);
        }
        Config config = ConfigFactory.empty();
        for (String name : new TreeSet<>(read.stringPropertyNames())) {
            String value = read.getProperty(name).strip();
            if (QUOTED_OR_COMMENTED.matcher(value).matches())
                remark.accept(
                        "quotes and # are part of the value of " + name + " (" + file + "), as they are for Kafka");
            config = config.withValue(path(name, blocks), ConfigValueFactory.fromAnyRef(value, file.toString()));
        }
        return config;
    }

    /** Refuses a line that Java would read as something else than it shows. */
    private static void check(String line, String origin) {
        if (line.startsWith("#") || line.startsWith("!")) return;
        if (WINDOWS_PATH.matcher(line).find())
            throw new SettingsException("ill-formed configuration: " + origin + ": write a backslash twice");
        if (INVISIBLE.matcher(line).find())
            throw new SettingsException(
                    "ill-formed configuration: " + origin + ": remove the no-break or zero-width space");
    }

    private static String path(String name, List<String> blocks) {
        String[] parts = name.split("\\.", 2);
        if (parts.length < 2 || !blocks.contains(parts[0])) return ConfigUtil.joinPath(name);
        return parts[0].equals(BrokerBlock.NAME) && !name.contains("\"") ? ConfigUtil.joinPath(parts) : name;
    }
}
