package akkord.protocol.config;

import java.util.List;
import java.util.Map;

/** The topic settings that SQL's CREATE statements write. They have no defaults on the node. */
public final class SqlTableSettings {
    public static final String COLUMNS = "akkord.sql.columns";
    public static final String KEY = "akkord.sql.key";
    public static final String VIEW = "akkord.sql.view";

    private SqlTableSettings() {}

    /** Whether any of these settings is set. */
    public static boolean isNamedIn(Map<String, String> config) {
        return config.containsKey(COLUMNS) || config.containsKey(KEY) || config.containsKey(VIEW);
    }

    static List<ConfigKey> configKeys() {
        return List.of(
                ConfigKey.key(
                                COLUMNS,
                                ConfigType.STRING,
                                "",
                                "The topic's columns in SQL, such as `id bigint, price numeric(12,2)`. Empty: they come from its schema or records. Akkord's own.")
                        .inEffect(),
                ConfigKey.key(
                                KEY,
                                ConfigType.STRING,
                                "",
                                "The column whose text is each record's key, or `_key`. SQL then shows only the latest record of each key. Akkord's own.")
                        .inEffect(),
                ConfigKey.key(
                                VIEW,
                                ConfigType.STRING,
                                "",
                                "The query whose rows SQL shows under the topic's name, as `CREATE VIEW` sets it. Akkord's own.")
                        .inEffect());
    }
}
