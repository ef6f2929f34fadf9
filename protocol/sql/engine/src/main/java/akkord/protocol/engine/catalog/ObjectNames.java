package akkord.protocol.engine.catalog;

import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names and numbers of the objects of one type, such as {@code regclass}. */
public final class ObjectNames {
    /** PostgreSQL's types, with their oids and those of their arrays. */
    private static final String TYPES = """
            bool:16:1000 bytea:17:1001 char:18:1002 name:19:1003 int8:20:1016 int2:21:1005 int2vector:22:1006 int4:23:1007
            regproc:24:1008 text:25:1009 oid:26:1028 tid:27:1010 xid:28:1011 cid:29:1012 oidvector:30:1013 json:114:199 xml:142:143
            point:600:1017 lseg:601:1018 path:602:1019 box:603:1020 polygon:604:1027 line:628:629 cidr:650:651 float4:700:1021
            float8:701:1022 unknown:705:0 circle:718:719 macaddr8:774:775 money:790:791 macaddr:829:1040 inet:869:1041 aclitem:1033:1034
            bpchar:1042:1014 varchar:1043:1015 date:1082:1182 time:1083:1183 timestamp:1114:1115 timestamptz:1184:1185
            interval:1186:1187 timetz:1266:1270 bit:1560:1561 varbit:1562:1563 numeric:1700:1231 refcursor:1790:2201
            regprocedure:2202:2207 regoper:2203:2208 regoperator:2204:2209 regclass:2205:2210 regtype:2206:2211 record:2249:2287
            cstring:2275:1263 anyarray:2277:0 void:2278:0 trigger:2279:0 internal:2281:0 anyelement:2283:0 uuid:2950:2951
            tsvector:3614:3643 tsquery:3615:3645 regconfig:3734:3735 regdictionary:3769:3770 jsonb:3802:3807 int4range:3904:3905
            numrange:3906:3907 tsrange:3908:3909 tstzrange:3910:3911 daterange:3912:3913 int8range:3926:3927 jsonpath:4072:4073
            regnamespace:4089:4090 regrole:4096:4097 regcollation:4191:4192 xid8:5069:271
            """;

    /** The oids that the tables of catalog.sql have in PostgreSQL 15. */
    private static final String TABLES = """
            pg_tablespace:1213 pg_type:1247 pg_attribute:1249 pg_proc:1255 pg_class:1259 pg_auth_members:1261 pg_database:1262
            pg_sequence:2224 pg_shdescription:2396 pg_am:2601 pg_attrdef:2604 pg_constraint:2606 pg_conversion:2607 pg_depend:2608
            pg_description:2609 pg_index:2610 pg_inherits:2611 pg_language:2612 pg_namespace:2615 pg_opclass:2616 pg_rewrite:2618
            pg_trigger:2620 pg_extension:3079 pg_policy:3256 pg_statistic_ext:3381 pg_collation:3456 pg_enum:3501 pg_range:3541
            pg_publication:6104 pg_publication_rel:6106 pg_publication_namespace:6237 pg_roles:12000 pg_user:12014 pg_policies:12018
            pg_views:12028 pg_tables:12033 pg_matviews:12038 pg_indexes:12043 pg_settings:12104 pg_stat_user_tables:12161
            information_schema.columns:13295 information_schema.key_column_usage:13329 information_schema.schemata:13382
            information_schema.table_constraints:13411 information_schema.tables:13425 information_schema.views:13483
            """;

    private static final Map<String, String> LONG_NAMES = Map.of(
            "varchar",
            "character varying",
            "bpchar",
            "character",
            "char",
            "\"char\"",
            "timetz",
            "time with time zone",
            "varbit",
            "bit varying");
    private static final Map<String, String> SYNONYMS =
            Map.of("int4", "int", "numeric", "decimal", "float8", "float", "bpchar", "char");

    private final Map<Long, String> names = new LinkedHashMap<>();
    private final Map<String, Long> oids = new LinkedHashMap<>();

    ObjectNames() {
        add(0, "-");
    }

    /** Returns a type's name as {@code regtype} shows it. */
    public static String longName(String type) {
        if (SqlType.isArray(type)) return longName(type.replace(SqlType.ARRAY, "")) + SqlType.ARRAY;
        return LONG_NAMES.getOrDefault(
                type, SqlType.elementOf(type).map(SqlType::longName).orElse(type));
    }

    static ObjectNames ofTypes() {
        ObjectNames types = new ObjectNames();
        entries(TYPES).forEach(type -> {
            String name = type[0];
            String synonym = SYNONYMS.getOrDefault(name, name);
            types.add(Long.parseLong(type[1]), longName(name), name, synonym);
            if (!type[2].equals("0"))
                types.add(Long.parseLong(type[2]), longName(name) + "[]", name + "[]", synonym + "[]", "_" + name);
        });
        return types;
    }

    static ObjectNames ofSystemTables() {
        ObjectNames tables = new ObjectNames();
        entries(TABLES).forEach(table -> tables.add(Long.parseLong(table[1]), table[0]));
        return tables;
    }

    private static Stream<String[]> entries(String table) {
        return Stream.of(table.strip().split("\\s+", -1)).map(entry -> entry.split(":", -1));
    }

    ObjectNames add(long oid, String name, String... synonyms) {
        names.put(oid, name);
        oids.put(name, oid);
        for (String synonym : synonyms) oids.put(synonym, oid);
        return this;
    }

    /** Returns 0 for an unknown name. */
    long oid(String name) {
        return oids.getOrDefault(name, 0L);
    }

    /** Returns the statements that define the conversions for one connection. */
    List<String> macros(String type) {
        String create = "CREATE TEMP MACRO pg_" + type;
        return List.of(
                create + "_oid(value) AS pg_object_oid(CAST(value AS VARCHAR), " + map(oids) + ")",
                create + "_name(value) AS pg_object_name(CAST(CAST(value AS BIGINT) AS VARCHAR), " + map(names) + ")",
                create + "_names(list) AS list_transform(list, lambda __oid: pg_" + type + "_name(__oid))");
    }

    /** Writes a map with two literals, which DuckDB binds much faster than one for each entry. */
    private static String map(Map<?, ?> entries) {
        return Stream.of(entries.keySet(), entries.values())
                .map(side -> side.stream().map(Object::toString).collect(Collectors.joining("\n")))
                .map(lines -> "string_split(" + Lexer.quoteString(lines) + ", chr(10))")
                .collect(Collectors.joining(", ", "map(", ")"));
    }
}
