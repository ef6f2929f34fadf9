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
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Parses a properties file as Kafka does, and keeps each value's line number. HOCON would drop names that are prefixes
 * of others.
 */
final class PropertiesFile {

    /** Also matches renamed files such as {@code SERVER.PROPERTIES} and {@code server.properties.txt}. */
    private static final Pattern NAME = Pattern.compile("(?i).*\\.properties(?!.*\\.(conf|json)$)(\\W.*)?");

    /** Java would take the backslashes of a path with a drive letter for escapes. */
    private static final Pattern WINDOWS_PATH = Pattern.compile("[^=]*=\\s*[A-Za-z]:\\\\[^\\\\].*");

    /** Includes no-break and zero-width spaces, which get copied from web pages. */
    private static final Pattern BLANK_ENDS = Pattern.compile("^[\\s\\h\\p{Cf}]+|[\\s\\h\\p{Cf}]+$");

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
        Config config = ConfigFactory.empty();
        List<String> lines = text.lines().toList();
        int next = 0;
        while (next < lines.size()) {
            String line = lines.get(next++);
            if (trimmed(line).startsWith("#") || trimmed(line).startsWith("!")) continue;
            String origin = file + ": " + next;
            StringBuilder entry =
                    new StringBuilder(WINDOWS_PATH.matcher(line).matches() ? line.replace("\\", "\\\\") : line);
            while (isContinued(entry) && next < lines.size()) entry.append('\n').append(lines.get(next++));
            Properties read = read(entry.toString(), origin);
            for (String key : read.stringPropertyNames()) {
                String name = trimmed(key);
                String value = trimmed(read.getProperty(key));
                if (name.isEmpty()) continue;
                if (QUOTED_OR_COMMENTED.matcher(value).matches())
                    remark.accept("quotes and # are part of the value of " + name + " (" + origin
                            + "), as they are for Kafka");
                config = config.withValue(path(name, blocks), ConfigValueFactory.fromAnyRef(value, origin));
            }
        }
        return config;
    }

    private static boolean isContinued(CharSequence entry) {
        int backslashes = 0;
        while (backslashes < entry.length() && entry.charAt(entry.length() - 1 - backslashes) == '\\') backslashes++;
        return backslashes % 2 == 1;
    }

    private static Properties read(String entry, String origin) throws IOException {
        Properties read = new Properties();
        try {
            read.load(new StringReader(entry));
        } catch (IllegalArgumentException escape) {
            throw new SettingsException("ill-formed configuration: " + origin + ": write a backslash twice", escape);
        }
        return read;
    }

    private static String path(String name, List<String> blocks) {
        String[] parts = name.split("\\.", 2);
        if (parts.length < 2 || !blocks.contains(parts[0])) return ConfigUtil.joinPath(name);
        return parts[0].equals(BrokerBlock.NAME) && !name.contains("\"") ? ConfigUtil.joinPath(parts) : name;
    }

    private static String trimmed(String text) {
        return BLANK_ENDS.matcher(text).replaceAll("");
    }
}
