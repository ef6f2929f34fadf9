package akkord.protocol.door.postgres.wire;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import java.util.HashMap;
import java.util.Map;

/** Converts between the type names of the Sql service and PostgreSQL's oids. */
public final class TypeOids {

    /** The client leaves a parameter's type to the server. */
    public static final int UNSPECIFIED = 0;

    /** The engine computes with oids as with {@code int8}. */
    public static final String OID_NAME = "oid";

    static final int OID = 26;

    private static final int OID_ARRAY = 1028;
    private static final int UNKNOWN = 705;
    private static final Map<Integer, String> NAMES = names();

    private TypeOids() {}

    public static int oid(String type) {
        if (type.startsWith(OID_NAME)) return SqlType.isArray(type) ? OID_ARRAY : OID;
        return SqlType.isArray(type) ? element(type).arrayOid() : element(type).oid();
    }

    /** Empty if the type is left to the server. */
    public static String name(int oid) {
        if (oid == UNSPECIFIED || oid == UNKNOWN) return "";
        String name = NAMES.get(oid);
        if (name == null)
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED, "parameters of the type with oid " + oid + " are not supported");
        return name;
    }

    /** As {@link #name}, but tells apart the types of text whose trailing spaces may not count. */
    public static String parameterName(int oid) {
        return switch (oid) {
            case 1042 -> "bpchar";
            case 1043 -> "varchar";
            case 1014, 1015 -> "varchar[]";
            default -> name(oid);
        };
    }

    static SqlType element(String type) {
        return SqlType.innermostOf(type);
    }

    private static Map<Integer, String> names() {
        Map<Integer, String> names = new HashMap<>();
        for (SqlType type : SqlType.values()) if (type != SqlType.RECORD) add(names, type, type.oid(), type.arrayOid());
        // "char", name, bpchar and varchar
        add(names, SqlType.TEXT, 18, 1002);
        add(names, SqlType.TEXT, 19, 1003);
        add(names, SqlType.TEXT, 1042, 1014);
        add(names, SqlType.TEXT, 1043, 1015);
        add(names, SqlType.INT8, OID, OID_ARRAY);
        return names;
    }

    private static void add(Map<Integer, String> names, SqlType type, int oid, int arrayOid) {
        names.put(oid, type.typeName());
        names.put(arrayOid, type.typeName() + SqlType.ARRAY);
    }
}
