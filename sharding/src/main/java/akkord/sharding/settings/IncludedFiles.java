package akkord.sharding.settings;

import akkord.protocol.config.TextFile;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigSyntax;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads included files as {@link TextFile} does; the library would take them for UTF-8 with LF. A plain name is relative to the
 * including file. Resources, URLs and missing files are left to the library.
 *
 * @param depth how many includes have led to {@code file}
 */
record IncludedFiles(Path file, int depth, @Nullable ConfigIncluder others)
        implements ConfigIncluder, ConfigIncluderFile {

    private static final int DEPTH_MAX = 50;

    /** For a name without an extension all three files are merged, in this order of precedence. */
    private static final List<ConfigSyntax> SYNTAXES =
            List.of(ConfigSyntax.CONF, ConfigSyntax.JSON, ConfigSyntax.PROPERTIES);

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        return new IncludedFiles(file, depth, fallback);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
        File beside = file.resolveSibling(name).toFile();
        return read(beside)
                .orElseGet(() -> others == null || !context.parseOptions().getAllowMissing()
                        ? missing(context, beside)
                        : others.include(context, name));
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File named) {
        return read(named).orElseGet(() -> missing(context, named));
    }

    /** Empty, or the library's exception if the file is required. */
    private static ConfigObject missing(ConfigIncludeContext context, File named) {
        return ConfigFactory.parseFileAnySyntax(named, context.parseOptions().setIncluder(null))
                .root();
    }

    private Optional<ConfigObject> read(File named) {
        String name = named.getPath();
        boolean hasExtension = SYNTAXES.stream().map(IncludedFiles::extension).anyMatch(name::endsWith);
        List<Config> found = new ArrayList<>();
        for (ConfigSyntax syntax : SYNTAXES) {
            Path candidate = Path.of(hasExtension ? name : name + extension(syntax));
            if (candidate.toString().endsWith(extension(syntax)) && Files.isRegularFile(candidate))
                found.add(parse(candidate, syntax));
        }
        return found.stream().reduce(Config::withFallback).map(Config::root);
    }

    private Config parse(Path included, ConfigSyntax syntax) {
        if (depth >= DEPTH_MAX)
            throw new SettingsException(
                    "includes are nested more than " + DEPTH_MAX + " deep: does " + included + " include itself?");
        try {
            return ConfigText.parse(included, TextFile.read(included), syntax, depth + 1);
        } catch (IOException unreadable) {
            throw new SettingsException("cannot read the included file " + included + ": " + unreadable, unreadable);
        }
    }

    private static String extension(ConfigSyntax syntax) {
        return "." + syntax.name().toLowerCase(Locale.ROOT);
    }
}
