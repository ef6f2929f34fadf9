-- The tables of pg_catalog and information_schema, with the columns that psql, JDBC and BI tools read. Catalog.java creates those that
-- a statement names, and those that their definitions name. It replaces rows_from_java by a row source of text columns.

CREATE TEMP VIEW akkord_user AS SELECT c0 AS name FROM rows_from_java;
CREATE TEMP VIEW akkord_types AS
    SELECT c0::BIGINT AS oid, c1 AS name, c2 AS long_name, c3::BIGINT AS array_oid, c4::SMALLINT AS length FROM rows_from_java;
CREATE TEMP VIEW akkord_topics AS
    SELECT c0::BIGINT + is_latest AS oid, c1 AS name, nullif(c2, '') AS query, is_latest = 1 OR c2 <> '' AS is_view,
        if(is_latest = 1, 'latest', 'public') AS schema_name
    FROM rows_from_java, range(2) AS kinds(is_latest) WHERE is_latest = 0 OR c2 = '';
CREATE TEMP VIEW akkord_columns AS
    SELECT c0::BIGINT + is_latest AS relation, c1::SMALLINT AS number, c2 AS name, c3::BIGINT AS type, c4::SMALLINT AS length,
        c5::INTEGER AS modifier
    FROM rows_from_java, range(2) AS kinds(is_latest);

CREATE TEMP VIEW pg_namespace AS
    SELECT oid::BIGINT AS oid, nspname, 10::BIGINT AS nspowner, NULL::VARCHAR[] AS nspacl
    FROM (VALUES (11, 'pg_catalog'), (2200, 'public'), (2201, 'latest'), (2202, 'information_schema')) AS schemas(oid, nspname);
CREATE TEMP VIEW pg_class AS
    SELECT oid, name AS relname, if(schema_name = 'latest', 2201, 2200)::BIGINT AS relnamespace, 0::BIGINT AS reltype, 0::BIGINT AS reloftype,
        10::BIGINT AS relowner, 0::BIGINT AS relam, 0::BIGINT AS relfilenode, 0::BIGINT AS reltablespace, 0 AS relpages,
        -1::FLOAT AS reltuples, 0::BIGINT AS reltoastrelid, false AS relhasindex, false AS relisshared, 'p' AS relpersistence,
        if(is_view, 'v', 'r') AS relkind, 0::SMALLINT AS relchecks, false AS relhasrules, false AS relhastriggers,
        false AS relhassubclass, false AS relrowsecurity, false AS relforcerowsecurity, true AS relispopulated, 'd' AS relreplident,
        false AS relispartition, NULL::VARCHAR[] AS relacl, NULL::VARCHAR[] AS reloptions, NULL::VARCHAR AS relpartbound
    FROM akkord_topics;
CREATE TEMP VIEW pg_attribute AS
    SELECT relation AS attrelid, name AS attname, type AS atttypid, -1 AS attstattarget, length AS attlen, number AS attnum,
        0 AS attndims, modifier AS atttypmod, 'p' AS attstorage, '' AS attcompression, false AS attnotnull, false AS atthasdef,
        '' AS attidentity, '' AS attgenerated, false AS attisdropped, true AS attislocal, 0 AS attinhcount, 0::BIGINT AS attcollation,
        NULL::VARCHAR[] AS attacl, NULL::VARCHAR[] AS attoptions, NULL::VARCHAR[] AS attfdwoptions
    FROM akkord_columns;
CREATE TEMP VIEW pg_type AS
    SELECT if(is_array, array_oid, base.oid) AS oid, if(is_array, '_', '') || name AS typname, 11::BIGINT AS typnamespace,
        10::BIGINT AS typowner, if(is_array, -1, length)::SMALLINT AS typlen, 'b' AS typtype,
        CASE WHEN is_array THEN 'A' WHEN name = 'bool' THEN 'B' WHEN name = 'interval' THEN 'T' WHEN name IN ('text', 'name', 'varchar', 'bpchar') THEN 'S'
            WHEN regexp_matches(name, '^(int|float|numeric|oid)') THEN 'N' WHEN regexp_matches(name, '^(date|time)') THEN 'D' ELSE 'U' END AS typcategory,
        true AS typisdefined, ',' AS typdelim, 0::BIGINT AS typrelid, if(is_array, base.oid, 0) AS typelem,
        if(is_array, 0, array_oid) AS typarray, if(is_array, 'array_in', name || 'in') AS typinput,
        if(is_array, 2400, 0)::BIGINT AS typreceive, false AS typnotnull, 0::BIGINT AS typbasetype, -1 AS typtypmod,
        0 AS typndims, 0::BIGINT AS typcollation, NULL::VARCHAR AS typdefault
    -- Only parameters have the added types. JDBC takes the longest identifier from the type `name`.
    FROM (FROM akkord_types UNION ALL VALUES (18, 'char', 'char', 1002, 1), (19, 'name', 'name', 1003, 256), (26, 'oid', 'oid', 1028, 4),
            (1042, 'bpchar', 'character', 1014, -1), (1043, 'varchar', 'character varying', 1015, -1)) AS base,
        (VALUES (false), (true)) AS kinds(is_array);
-- Npgsql knows an array type by this function in its typreceive.
CREATE TEMP VIEW pg_proc AS
    SELECT 2400::BIGINT AS oid, 'array_recv' AS proname, 11::BIGINT AS pronamespace, 'f' AS prokind, 2277::BIGINT AS prorettype,
        false AS proretset, [2281, 26, 23]::BIGINT[] AS proargtypes, NULL::BIGINT[] AS proallargtypes, NULL::TEXT[] AS proargmodes,
        NULL::TEXT[] AS proargnames;
CREATE TEMP VIEW pg_database AS
    SELECT 1::BIGINT AS oid, 'akkord' AS datname, 10::BIGINT AS datdba, 6 AS encoding, 'c' AS datlocprovider, false AS datistemplate,
        true AS datallowconn, -1 AS datconnlimit, 0::BIGINT AS dattablespace, 'C' AS datcollate, 'C' AS datctype,
        NULL::VARCHAR AS daticulocale, NULL::VARCHAR[] AS datacl;
CREATE TEMP VIEW pg_roles AS
    SELECT 10::BIGINT AS oid, name AS rolname, false AS rolsuper, true AS rolinherit, false AS rolcreaterole, false AS rolcreatedb,
        true AS rolcanlogin, false AS rolreplication, -1 AS rolconnlimit, NULL::TIMESTAMPTZ AS rolvaliduntil, false AS rolbypassrls
    FROM akkord_user;
CREATE TEMP VIEW pg_user AS SELECT name AS usename, 10::BIGINT AS usesysid, false AS usecreatedb, false AS usesuper FROM akkord_user;
CREATE TEMP VIEW pg_tables AS
    SELECT schema_name AS schemaname, topic.name AS tablename, owner.name AS tableowner, NULL::VARCHAR AS tablespace,
        false AS hasindexes, false AS hasrules, false AS hastriggers, false AS rowsecurity
    FROM akkord_topics AS topic, akkord_user AS owner WHERE NOT is_view;
CREATE TEMP VIEW pg_views AS
    SELECT schema_name AS schemaname, topic.name AS viewname, owner.name AS viewowner, query AS definition
    FROM akkord_topics AS topic, akkord_user AS owner WHERE is_view;
CREATE TEMP VIEW pg_stat_user_tables AS
    SELECT oid AS relid, schema_name AS schemaname, name AS relname, NULL::BIGINT AS n_live_tup FROM akkord_topics WHERE NOT is_view;
CREATE TEMP VIEW pg_settings AS
    SELECT name, memory.main.current_setting(name) AS setting, memory.main.current_setting(name) AS reset_val
    FROM unnest(['server_version', 'server_version_num', 'server_encoding', 'max_index_keys', 'search_path', 'standard_conforming_strings']) AS settings(name);

CREATE TEMP VIEW information_schema_schemata AS
    SELECT 'akkord' AS catalog_name, nspname AS schema_name, name AS schema_owner FROM pg_namespace, akkord_user;
CREATE TEMP VIEW information_schema_tables AS
    SELECT 'akkord' AS table_catalog, schema_name AS table_schema, name AS table_name, if(is_view, 'VIEW', 'BASE TABLE') AS table_type,
        'NO' AS is_insertable_into
    FROM akkord_topics;
CREATE TEMP VIEW information_schema_views AS
    SELECT 'akkord' AS table_catalog, schema_name AS table_schema, name AS table_name, query AS view_definition
    FROM akkord_topics WHERE is_view;
CREATE TEMP VIEW information_schema_columns AS
    SELECT 'akkord' AS table_catalog, schema_name AS table_schema, topic.name AS table_name, field.name AS column_name,
        number::INTEGER AS ordinal_position, NULL::VARCHAR AS column_default, 'YES' AS is_nullable, if(kind.oid = type, long_name, 'ARRAY') AS data_type,
        NULL::INTEGER AS character_maximum_length, if(modifier > 0, (modifier - 4) >> 16, NULL) AS numeric_precision,
        if(modifier > 0, (modifier - 4) & 65535, NULL) AS numeric_scale, 'pg_catalog' AS udt_schema, if(kind.oid = type, '', '_') || kind.name AS udt_name,
        'NO' AS is_identity, 'NEVER' AS is_generated
    FROM akkord_columns AS field JOIN akkord_topics AS topic ON topic.oid = relation JOIN akkord_types AS kind ON type IN (kind.oid, array_oid);

-- Topics have no keys, indexes, defaults, comments, policies or partitions in PostgreSQL's sense.
CREATE TEMP TABLE information_schema_table_constraints (constraint_catalog TEXT, constraint_schema TEXT, constraint_name TEXT,
    table_catalog TEXT, table_schema TEXT, table_name TEXT, constraint_type TEXT);
CREATE TEMP TABLE information_schema_key_column_usage (constraint_catalog TEXT, constraint_schema TEXT, constraint_name TEXT,
    table_catalog TEXT, table_schema TEXT, table_name TEXT, column_name TEXT, ordinal_position INT);
CREATE TEMP TABLE pg_am (oid BIGINT, amname TEXT, amtype TEXT);
CREATE TEMP TABLE pg_attrdef (oid BIGINT, adrelid BIGINT, adnum SMALLINT, adbin TEXT);
CREATE TEMP TABLE pg_auth_members (roleid BIGINT, member BIGINT);
CREATE TEMP TABLE pg_collation (oid BIGINT, collname TEXT, collnamespace BIGINT);
CREATE TEMP TABLE pg_constraint (oid BIGINT, conname TEXT, connamespace BIGINT, contype TEXT, condeferrable BOOLEAN,
    condeferred BOOLEAN, convalidated BOOLEAN, conrelid BIGINT, contypid BIGINT, conindid BIGINT, conparentid BIGINT, confrelid BIGINT,
    confupdtype TEXT, confdeltype TEXT, conkey SMALLINT[], confkey SMALLINT[]);
CREATE TEMP TABLE pg_depend (classid BIGINT, objid BIGINT, objsubid INT, refclassid BIGINT, refobjid BIGINT, refobjsubid INT, deptype TEXT);
CREATE TEMP TABLE pg_description (objoid BIGINT, classoid BIGINT, objsubid INT, description TEXT);
CREATE TEMP TABLE pg_enum (oid BIGINT, enumtypid BIGINT, enumsortorder FLOAT, enumlabel TEXT);
CREATE TEMP TABLE pg_extension (oid BIGINT, extname TEXT, extnamespace BIGINT, extversion TEXT);
CREATE TEMP TABLE pg_index (indexrelid BIGINT, indrelid BIGINT, indnatts SMALLINT, indnkeyatts SMALLINT, indisunique BOOLEAN,
    indisprimary BOOLEAN, indisclustered BOOLEAN, indisvalid BOOLEAN, indisreplident BOOLEAN, indkey SMALLINT[], indoption SMALLINT[],
    indclass BIGINT[], indcollation BIGINT[], indnullsnotdistinct BOOLEAN, indexprs TEXT, indpred TEXT);
CREATE TEMP TABLE pg_indexes (schemaname TEXT, tablename TEXT, indexname TEXT, indexdef TEXT);
CREATE TEMP TABLE pg_inherits (inhrelid BIGINT, inhparent BIGINT, inhseqno INT, inhdetachpending BOOLEAN);
CREATE TEMP TABLE pg_matviews (schemaname TEXT, matviewname TEXT, definition TEXT);
CREATE TEMP TABLE pg_policy (oid BIGINT, polname TEXT, polrelid BIGINT, polcmd TEXT, polpermissive BOOLEAN, polroles BIGINT[],
    polqual TEXT, polwithcheck TEXT);
CREATE TEMP TABLE pg_publication (oid BIGINT, pubname TEXT, puballtables BOOLEAN);
CREATE TEMP TABLE pg_publication_namespace (oid BIGINT, pnpubid BIGINT, pnnspid BIGINT);
CREATE TEMP TABLE pg_publication_rel (oid BIGINT, prpubid BIGINT, prrelid BIGINT, prqual TEXT, prattrs SMALLINT[]);
CREATE TEMP TABLE pg_range (rngtypid BIGINT, rngsubtype BIGINT, rngmultitypid BIGINT);
CREATE TEMP TABLE pg_statistic_ext (oid BIGINT, stxrelid BIGINT, stxname TEXT, stxnamespace BIGINT, stxstattarget INT,
    stxkeys SMALLINT[], stxkind TEXT[]);
CREATE TEMP TABLE pg_tablespace (oid BIGINT, spcname TEXT);
CREATE TEMP TABLE pg_conversion (oid BIGINT, conname TEXT, conforencoding INT, contoencoding INT);
CREATE TEMP TABLE pg_language (oid BIGINT, lanname TEXT);
CREATE TEMP TABLE pg_opclass (oid BIGINT, opcname TEXT, opcdefault BOOLEAN);
CREATE TEMP TABLE pg_policies (schemaname TEXT, tablename TEXT, policyname TEXT);
CREATE TEMP TABLE pg_rewrite (oid BIGINT, rulename TEXT, ev_class BIGINT);
CREATE TEMP TABLE pg_sequence (seqrelid BIGINT, seqtypid BIGINT, seqstart BIGINT, seqincrement BIGINT, seqmax BIGINT, seqmin BIGINT,
    seqcache BIGINT, seqcycle BOOLEAN);
CREATE TEMP TABLE pg_shdescription (objoid BIGINT, classoid BIGINT, description TEXT);
CREATE TEMP TABLE pg_trigger (oid BIGINT, tgrelid BIGINT, tgname TEXT, tgfoid BIGINT, tgisinternal BOOLEAN);
