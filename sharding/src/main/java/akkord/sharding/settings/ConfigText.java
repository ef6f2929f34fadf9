package akkord.sharding.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import java.nio.file.Path;

/** Parses the text of a configuration file, or of a file that one includes, with the files that it includes. */
final class ConfigText {

    private ConfigText() {}

    static Config parse(Path file, String text, ConfigSyntax syntax, int includeDepth) {
        return ConfigFactory.parseString(
                syntax == ConfigSyntax.CONF ? withPlainQuotes(text) : text,
                ConfigParseOptions.defaults()
                        .setSyntax(syntax)
                        .setOriginDescription(file.toString())
                        .appendIncluder(new IncludedFiles(file, includeDepth, null)));
    }

    /** Replaces typographic double quotes by plain ones, except in comments and inside quoted strings. */
    private static String withPlainQuotes(String hocon) {
        StringBuilder plain = new StringBuilder(hocon);
        boolean quoted = false;
        boolean comment = false;
        for (int i = 0; i < plain.length(); i++) {
            char c = plain.charAt(i);
            if (c == '\n') {
                quoted = false;
                comment = false;
            } else if (!comment && c == '"') {
                quoted = !quoted;
            } else if (quoted) {
                if (c == '\\') i++;
            } else if (c == '#' || (c == '/' && i > 0 && plain.charAt(i - 1) == '/')) {
                comment = true;
            } else if (!comment && (c == '\u201C' || c == '\u201D' || c == '\u201E')) {
                plain.setCharAt(i, '"');
            }
        }
        return plain.toString();
    }
}
