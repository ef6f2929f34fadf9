package akkord.sharding.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses a configuration file in HOCON. The library reads the files that it includes, always as UTF-8. */
final class HoconFile {

    private static final Pattern TYPOGRAPHIC_QUOTES = Pattern.compile("[\u201C\u201E].*[\u201C\u201D]");

    private HoconFile() {}

    static Config parse(Path file, String text) {
        ConfigParseOptions options = ConfigParseOptions.defaults()
                .setOriginDescription(file.toString())
                .setIncluder(new IncludesBeside(file));
        try {
            // HOCON ends a comment only at LF.
            return ConfigFactory.parseString(String.join("\n", text.lines().toList()), options);
        } catch (ConfigException.Parse failure) {
            if (failure.origin() == null || failure.origin().filename() == null) throw failure;
            throw Secrets.redacted("an included file is ill-formed, or not saved as UTF-8", failure);
        }
    }

    /** Refuses the values that the library accepts with other characters than their author meant. */
    static void checkValues(Config resolved) {
        for (Map.Entry<String, ConfigValue> entry : resolved.entrySet()) {
            // Values from properties and from the environment have no line.
            if (entry.getValue().origin().lineNumber() < 0) continue;
            String text = String.valueOf(entry.getValue().unwrapped());
            String setting = entry.getKey() + KeyCheck.where(entry.getValue());
            if (text.contains("\uFFFD"))
                throw new SettingsException(setting + " is in a file that is not UTF-8 text: save it as UTF-8");
            if (TYPOGRAPHIC_QUOTES.matcher(text).find())
                throw new SettingsException(setting + " has typographic quotes: write plain ones (\")");
        }
    }

    /** Tells the library the folder of a parsed text, in which it would otherwise not look for included files. */
    private record IncludesBeside(Path file) implements ConfigIncluder, ConfigIncluderFile {

        @Override
        public ConfigIncluder withFallback(ConfigIncluder library) {
            return this;
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            return includeFile(context, file.resolveSibling(name).toFile());
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File included) {
            return ConfigFactory.parseFileAnySyntax(
                            included, context.parseOptions().setIncluder(null))
                    .root();
        }
    }
}
