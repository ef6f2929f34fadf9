package akkord.sharding.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Accepts spellings of time and size units that HOCON does not know, such as {@code 2 min} and {@code 1gib}. */
final class Units {

    private static final Pattern QUANTITY = Pattern.compile("([0-9.]+)\\s*(\\p{Alpha}+)");

    private static final Map<String, String> SPELLINGS = Map.of(
            "sec", "s", "secs", "s", "min", "m", "mins", "m", "hr", "h", "hrs", "h", "msec", "ms", "msecs", "ms");

    private Units() {}

    /**
     * Respells the units of those values in the block {@code akkord} that would otherwise not have their default's
     * type.
     */
    static Config asMeant(Config layer, Config reference) {
        Config meant = layer;
        if (!layer.root().containsKey("akkord")) return layer;
        for (Map.Entry<String, ConfigValue> entry : layer.withOnlyPath("akkord").entrySet()) {
            String path = entry.getKey();
            if (!reference.hasPath(path)) continue;
            KeyCheck.SettingKind kind = KeyCheck.SettingKind.of(reference.getValue(path));
            if (kind.accepts(entry.getValue())) continue;
            for (String spelling : spellings(String.valueOf(entry.getValue().unwrapped()))) {
                ConfigValue value = KafkaNames.like(entry.getValue(), spelling);
                if (kind.accepts(value))
                    meant = meant.withValue(ConfigUtil.joinPath(ConfigUtil.splitPath(path)), value);
            }
        }
        return meant;
    }

    private static List<String> spellings(String text) {
        Matcher quantity = QUANTITY.matcher(text.strip());
        if (!quantity.matches()) return List.of();
        String unit = quantity.group(2).toLowerCase(Locale.ROOT);
        String time = SPELLINGS.getOrDefault(unit, unit);
        // KiB, MiB; kB, MB
        String size = unit.endsWith("ib")
                ? unit.substring(0, 1).toUpperCase(Locale.ROOT) + "iB"
                : (unit.equals("kb") ? "k" : unit.substring(0, 1).toUpperCase(Locale.ROOT)) + "B";
        return List.of(quantity.group(1) + " " + time, quantity.group(1) + " " + size);
    }
}
