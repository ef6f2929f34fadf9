package akkord.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Statements with the tables, functions and syntax by which Grafana, Metabase and DBeaver read PostgreSQL's catalogue. */
class ToolStatementsTest {

    private final MemoryNode node = new MemoryNode();

    ToolStatementsTest() {
        node.write("orders", "{'unitPrice':1.5}");
    }

    @Test
    void grafanaFindsTablesByTheSearchPathAndGroupsByTime() {
        String isOnPath = """
    quote_ident(table_schema) IN (SELECT CASE WHEN trim(p[n]) = '"$user"' THEN user ELSE trim(p[n]) END
      FROM generate_series(array_lower(PATH, 1), array_upper(PATH, 1)) AS n, PATH p)""".replace("PATH", "string_to_array(current_setting('search_path'), ',')");

        assertThat(node.rows("SELECT current_setting('server_version_num')::int / 100"))
                .containsExactly("1500");
        assertThat(node.rows("SELECT table_schema, " + isOnPath + " FROM information_schema.tables ORDER BY CASE WHEN "
                        + isOnPath + " THEN 0 ELSE 1 END, 1"))
                .containsExactly("public|t", "latest|f");
        assertThat(node.rows("""
    SELECT quote_ident(column_name), data_type FROM information_schema.columns
    WHERE array_length(parse_ident('latest.orders'), 1) = 2 AND table_schema = (parse_ident('latest.orders'))[1]""")).hasSize(7).contains("\"unitPrice\"|double precision");
        assertThat(node.rows("""
    SELECT floor(extract(epoch FROM _timestamp) / 60) * 60 AS "time", avg("unitPrice") FROM orders
    WHERE _timestamp BETWEEN '1970-01-01T00:00:00Z' AND '1970-01-01T06:00:00.5Z' GROUP BY 1 ORDER BY 1""")).containsExactly("0|1.5");
    }

    @Test
    void metabaseFindsTablesPrivilegesAndFields() {
        assertThat(node.rows("""
    SELECT c.relname, nullif(s.n_live_tup, 0) FROM "pg_catalog"."pg_class" c JOIN pg_namespace n ON n.oid = c.relnamespace
    LEFT JOIN pg_stat_user_tables s ON s.schemaname = n.nspname AND s.relname = c.relname WHERE n.nspname !~ '^lat|pg_'""")).containsExactly("orders|null");
        assertThat(node.rows("""
    SELECT NULL AS role, tablename AS table, pg_catalog.has_any_column_privilege(current_user, tablename, 'select') AS select,
      has_table_privilege(current_user, tablename, 'delete') AS delete
    FROM pg_tables WHERE pg_catalog.has_schema_privilege(current_user, schemaname, 'usage')""")).containsExactly("null|orders|t|f");
        assertThat(node.rows("""
    SELECT column_name, format('%s', udt_name), col_description(
      CAST(CAST(format('%I.%I', CAST(table_schema AS text), table_name) AS regclass) AS oid), ordinal_position)
    FROM "information_schema"."columns" WHERE is_identity = 'NO' AND is_generated <> 'ALWAYS'""")).contains("unitPrice|float8|null");
        assertThat(
                        node.rows(
                                "SELECT 1 FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid WHERE contype = 'f'::char AND attnum = ANY(conkey)"))
                .isEmpty();
        assertThat(
                        node.rows(
                                "-- Metabase\nSELECT \"public\".\"orders\".\"unitPrice\" FROM \"public\".\"orders\" LIMIT 2000"))
                .containsExactly("1.5");
    }

    @Test
    void metabaseReadsNestedFieldsByAnArrayOfNames() {
        assertThat(
                        node.rows(
                                "SELECT (_value#>> array['unitPrice']::text[])::decimal, _value #> (ARRAY['a', '0']::text[]) FROM orders"))
                .containsExactly("1.5|null");
    }

    @Test
    void asyncpgGetsOidsAsTheOnlyArrayWhenItLooksUpATypeAndConfirmsJit() {
        String types = """
    (SELECT t.oid, t.typelem, CASE WHEN t.typtype = 'c' THEN (SELECT array_agg(atttypid ORDER BY attnum) FROM pg_attribute
      WHERE attrelid = t.typrelid) ELSE NULL END AS fields FROM pg_catalog.pg_type AS t)""";

        SqlColumns described = describe("""
    WITH RECURSIVE tree(oid, element, fields) AS (SELECT t.oid, t.typelem, t.fields FROM TYPES AS t WHERE t.oid = any($1::oid[])
      UNION ALL SELECT t.oid, t.typelem, t.fields FROM TYPES t, tree WHERE t.oid = tree.element OR t.oid = any(tree.fields))
    SELECT DISTINCT *, element::regtype::text FROM tree""".replace("TYPES", types));

        assertThat(described.getColumnsList())
                .extracting(SqlColumn::getType)
                .containsExactly("int8", "int8", "oid[]", "text");
        assertThat(node.rows("SELECT current_setting('jit'), set_config('jit', 'off', false)"))
                .containsExactly("off|off");
    }

    @Test
    void theParameterOfAnyOrAllIsAnArrayOfTheOtherSidesType() {
        assertThat(describe("""
    SELECT 1 FROM orders WHERE _offset = ANY($1) AND _timestamp > $2 AND _key <> ALL($3)
      AND ($4 IS NULL OR "unitPrice" < ANY($4)) AND $5 = ANY($6::int[])""").getParameterTypesList())
                .containsExactly("int8[]", "timestamptz", "text[]", "float8[]", "int4", "int4[]");
    }

    private SqlColumns describe(String statement) {
        SqlColumns.Builder columns = SqlColumns.newBuilder();
        SqlRequest.Builder request = SqlRequest.newBuilder()
                .setStatement(statement)
                .setDescribeOnly(true)
                .setPostgresTypes(true);
        node.run(RunStatement.newBuilder().setRequest(request), output -> {
            columns.mergeFrom(output.getResponse().getColumns());
            return true;
        });
        return columns.build();
    }

    @Test
    void dbeaverFindsTypesTablesAndColumns() {
        assertThat(node.rows("SELECT name, reset_val FROM pg_settings")).contains("search_path|public");
        assertThat(node.rows(
                        "SELECT typname, typcategory, format_type(nullif(typbasetype, 0), typtypmod) FROM pg_type"))
                .contains("int8|N|null", "text|S|null", "timestamptz|D|null", "_text|A|null");
        assertThat(
                        node.rows(
                                "SELECT c.oid, c.*, pg_get_expr(relpartbound, c.oid), pg_catalog.pg_get_partkeydef(c.oid), pg_relation_size(c.oid) FROM pg_class c WHERE relnamespace = 2200"))
                .singleElement()
                .asString()
                .contains("|orders|");
        assertThat(
                        node.rows(
                                "SELECT a.*, pg_get_expr(adbin, adrelid, true) FROM pg_attribute a LEFT JOIN pg_attrdef ON adrelid = attrelid WHERE attrelid = 'orders'::regclass"))
                .hasSize(7);
        for (String query : List.of(
                "SELECT description FROM pg_shdescription",
                "SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE rulename <> '_RETURN'::name",
                "SELECT tgname FROM pg_trigger WHERE NOT tgisinternal",
                "SELECT pg_tablespace_location(oid) FROM pg_tablespace",
                "SELECT pg_stat_get_numscans(indexrelid) FROM pg_index",
                "SELECT \"substring\"(pg_get_constraintdef(oid), 7) FROM pg_constraint",
                "SELECT pg_encoding_to_char(contoencoding) FROM pg_conversion",
                "SELECT * FROM pg_policies, pg_language"))
            assertThat(node.rows(query)).as(query).isEmpty();
    }
}
