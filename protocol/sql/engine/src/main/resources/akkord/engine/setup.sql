-- Run once when an engine process starts.

-- PostgreSQL's behaviour where DuckDB has a choice.
SET GLOBAL integer_division = true;
SET GLOBAL default_null_order = 'nulls_last_on_asc_first_on_desc';
SET GLOBAL ieee_floating_point_ops = false;
SET GLOBAL TimeZone = 'UTC';
SET GLOBAL Calendar = 'gregorian';
SET GLOBAL errors_as_json = true;

-- Fails with SQLSTATE 0A000, unless the message is NULL.
CREATE MACRO pg_refuse(message) AS akkord_refuse(message, '');

-- TreeDialect calls these.
CREATE MACRO pg_addend(value SMALLINT) AS value, (value INTEGER) AS value, (value BIGINT) AS CAST(value AS DECIMAL(19, 0)), (value) AS value;
CREATE MACRO pg_integer_addend(value) AS value;
CREATE MACRO pg_numeric(value) AS value * CAST(1 AS DECIMAL(1, 0));
CREATE MACRO pg_int4(value) AS CAST(value AS INTEGER);
CREATE MACRO pg_float8(part) AS CAST(part AS DOUBLE);
CREATE MACRO pg_milliseconds(microseconds) AS CAST(microseconds AS DOUBLE) / 1000;
CREATE MACRO pg_seconds(microseconds) AS CAST(microseconds AS DOUBLE) / 1000000;

-- The class Notation takes a value and its type in these forms. It does not know the nested types that PostgreSQL lacks.
CREATE MACRO pg_json_as_text(value) AS replace_type(value, NULL::JSON, NULL::VARCHAR);
CREATE MACRO pg_parts(value) AS
    CAST(to_json(replace_type(replace_type(replace_type(pg_json_as_text(value),
    NULL::DOUBLE, NULL::VARCHAR), NULL::FLOAT, NULL::VARCHAR), NULL::TIMESTAMPTZ, NULL::VARCHAR)) AS VARCHAR);
CREATE MACRO pg_zone_and_type(value) AS system.main.current_setting('TimeZone') || ' ' || typeof(value);
CREATE MACRO pg_known_type(value) AS regexp_replace(typeof(value), '(?s).*\b(MAP\(|UNION\(|VARIANT\b).*', '');
-- No zone has had an offset with seconds since 1972.
CREATE MACRO pg_zoned_text(value) AS CASE WHEN value < TIMESTAMPTZ '1973-01-01 00:00:00+00'
    THEN akkord_zoned_text(CAST(value AS VARCHAR), system.main.current_setting('TimeZone')) ELSE CAST(value AS VARCHAR) END;

-- A macro's overloads cannot be chosen by an aggregate, so these ask for the type. DuckDB drops the other branches when it plans.
CREATE MACRO pg_text(value) AS CASE WHEN regexp_matches(pg_known_type(value), '^(DOUBLE|FLOAT|INTERVAL|BLOB|STRUCT|TUPLE)|(\]|,(12|24|36)\))$')
    OR regexp_matches(typeof(value), '^(DATE|TIMESTAMP)') AND regexp_matches(CAST(value AS VARCHAR), '^[01]|BC')
    THEN akkord_to_text(pg_parts(value), pg_zone_and_type(value)) ELSE CAST(value AS VARCHAR) END;
CREATE MACRO pg_json_number_text(value) AS regexp_replace(CAST(value AS VARCHAR), '\.0*$|(\.\d*[1-9])0+$', '\1');
-- The CASE is inside the call, since DuckDB may evaluate a branch for a constant column while it plans.
CREATE MACRO pg_checked(value, bad_values, field, handle) AS
    CASE WHEN contains(bad_values, field) THEN CASE WHEN akkord_fail(bad_values, handle) IS NULL THEN value END ELSE value END;
CREATE MACRO pg_count_rounded(value, counter) AS coalesce(akkord_rounded(
    CASE WHEN regexp_matches(CAST(value AS VARCHAR), '\.\d{12}0*[1-9]|[eE]-(1[3-9]|[2-9]\d|\d{3})')
    THEN CAST(value AS VARCHAR) END, counter), CAST(value AS VARCHAR));
CREATE MACRO pg_count_long_numbers(value, counter) AS CASE WHEN akkord_long_number(
    CASE WHEN typeof(value) = 'VARCHAR' OR typeof(value) LIKE '%JSON%' THEN CAST(value AS VARCHAR) END, counter) IS NULL THEN value END;
-- A number in the path of #> is an index or a name. Its type tells it from the index of an arrow.
CREATE MACRO pg_path_step(step) AS CAST(step AS HUGEINT);
CREATE MACRO pg_json_step(step) AS CASE WHEN typeof(step) = 'HUGEINT' THEN '?' WHEN typeof(step) LIKE '%INT%' THEN '#' ELSE '.' END || CAST(step AS VARCHAR);
CREATE MACRO pg_json_member(document, step) AS CAST(akkord_json_member(CAST(CAST(document AS JSON) AS VARCHAR), pg_json_step(step)) AS JSON);
CREATE MACRO pg_json_member_text(document, step) AS akkord_json_text(CAST(CAST(document AS JSON) AS VARCHAR), pg_json_step(step));
CREATE MACRO pg_if_text(document) AS CASE WHEN typeof(document) = 'VARCHAR' THEN document END;
CREATE MACRO pg_json_elements(document) AS from_json(akkord_json_elements(CAST(CAST(document AS JSON) AS VARCHAR), ''), '["VARCHAR"]');
CREATE MACRO json_array_elements(document) AS CAST(unnest(pg_json_elements(document)) AS JSON);
CREATE MACRO jsonb_array_elements(document) AS json_array_elements(document);
CREATE MACRO json_array_elements_text(document) AS akkord_json_text(unnest(pg_json_elements(document)), '');
CREATE MACRO jsonb_array_elements_text(document) AS json_array_elements_text(document);
CREATE MACRO pg_json_array_elements(document) AS CAST(pg_json_elements(document) AS JSON[]);
CREATE MACRO pg_json_array_elements_text(document) AS list_transform(pg_json_elements(document), lambda element: akkord_json_text(element, ''));
CREATE MACRO pg_json_each(document) AS TABLE SELECT * REPLACE (
    coalesce(pg_json_member(document, key), pg_json_member(document, TRY_CAST(key AS BIGINT)), value) AS value) FROM json_each(document);
CREATE MACRO pg_json_pair_list(document) AS
    CAST(from_json(akkord_json_each(CAST(CAST(document AS JSON) AS VARCHAR), ''), '[["VARCHAR"]]') AS VARCHAR[][]);
CREATE MACRO pg_json_pairs(document) AS TABLE SELECT __pair[1] AS key, CAST(__pair[2] AS JSON) AS value
    FROM unnest(pg_json_pair_list(document)) AS __pairs(__pair);
CREATE MACRO pg_json_numbered_pairs(document) AS TABLE SELECT __pair[1] AS key, CAST(__pair[2] AS JSON) AS value, ordinality
    FROM unnest(pg_json_pair_list(document)) WITH ORDINALITY AS __pairs(__pair, ordinality);
CREATE MACRO div(dividend, divisor) AS CAST(trunc(dividend / divisor) AS BIGINT);

-- JsonbDialect, JsonbValues and JsonbClauses call these.
CREATE MACRO pg_jsonb_form(value, form) AS akkord_jsonb(CAST(CAST(value AS JSON) AS VARCHAR), form);
CREATE MACRO pg_jsonb(value) AS CAST(pg_jsonb_form(value, 'TEXT') AS JSON);
CREATE MACRO jsonb_trim_scale(value) AS CAST(pg_jsonb_form(value, 'TRIMMED') AS JSON);
CREATE MACRO pg_jsonb_array(list) AS list_transform(list, lambda element: pg_jsonb(element));
CREATE MACRO pg_jsonb_sort_key(value) AS pg_jsonb_form(value, 'SORT_KEY');
CREATE MACRO pg_jsonb_sort_keys(list) AS list_transform(list, lambda element: pg_jsonb_sort_key(element));
CREATE MACRO pg_jsonb_key(value, place) AS CAST(akkord_jsonb_key(pg_jsonb_form(value, 'TEXT'), place) AS JSON);
CREATE MACRO pg_jsonb_contains(a, b) AS akkord_jsonb_contains(pg_jsonb_form(a, 'TRIMMED'), pg_jsonb_form(b, 'TRIMMED')) = 'true';
CREATE MACRO pg_jsonb_contained(a, b) AS pg_jsonb_contains(b, a);
-- These take a value of any type, and apply to the jsonb values in it.
CREATE MACRO pg_nested_form(value, form) AS
    cast_to_type(akkord_jsonb_parts(pg_parts(value), form || ' ' || pg_zone_and_type(value)), pg_json_as_text(value));
CREATE MACRO pg_nested_sort_key(value) AS list_transform([value], lambda __v: pg_nested_form(__v, 'SORT_KEY'))[1];
CREATE MACRO pg_nested_trim_scale(value) AS list_transform([value], lambda __v: cast_to_type(pg_nested_form(__v, 'TRIMMED'), __v))[1];
CREATE MACRO pg_nested_pair(value) AS
    list_transform([value], lambda __v: CASE WHEN __v IS NOT NULL THEN {'k': pg_nested_form(__v, 'SORT_KEY'), 'v': __v} END)[1];
CREATE MACRO pg_pair_value(pair) AS struct_extract(pair, 'v');
CREATE MACRO pg_pair_values(pairs) AS list_transform(pairs, lambda __pair: struct_extract(__pair, 'v'));
CREATE MACRO pg_nested_key(value, place) AS
    list_filter([value], lambda __v: akkord_jsonb_key(akkord_to_json(pg_parts(__v), pg_zone_and_type(__v)), place) <> '')[1];
CREATE MACRO pg_jsonb_concatenate(a, b) AS CAST(akkord_jsonb_concatenate(pg_jsonb_form(a, 'TEXT'), pg_jsonb_form(b, 'TEXT')) AS JSON);
CREATE MACRO pg_json_unquoted(value) AS akkord_json_text(CAST(value AS VARCHAR), '');
-- For an index, PostgreSQL treats a scalar as an array with one element.
CREATE MACRO pg_jsonb_indexed(value) AS regexp_replace(CAST(value AS VARCHAR), '^[^[{].*', '[\0]');
CREATE MACRO pg_jsonb_nullif(pair) AS CASE WHEN pg_nested_sort_key(pair[1]) = pg_nested_sort_key(pair[2]) THEN NULL ELSE pair[1] END;
CREATE MACRO pg_jsonb_greatest(list) AS list[list_position(pg_nested_sort_key(list), list_max(pg_nested_sort_key(list)))];
CREATE MACRO pg_jsonb_least(list) AS list[list_position(pg_nested_sort_key(list), list_min(pg_nested_sort_key(list)))];
-- The lambda names the value, so that a nested call does not multiply its expression.
CREATE MACRO pg_to_json(value, counter) AS CAST(list_transform([value], lambda v: CASE
    WHEN typeof(v) = 'JSON' THEN CAST(v AS VARCHAR)
    WHEN typeof(v) IN ('VARCHAR', 'INTEGER', 'BIGINT', 'BOOLEAN') THEN CAST(to_json(v) AS VARCHAR)
    WHEN pg_known_type(v) <> '' THEN akkord_to_json(pg_parts(v), pg_zone_and_type(v))
    ELSE CAST(to_json(pg_count_long_numbers(v, counter)) AS VARCHAR) END)[1] AS JSON);
CREATE MACRO pg_json_build(list, kind) AS CAST(akkord_json_build(
    CAST(to_json(list_transform(list, lambda part: CAST(part AS VARCHAR) || '')) AS VARCHAR), kind) AS JSON);
CREATE MACRO pg_json_build_object(list) AS pg_json_build(list, 'object');
CREATE MACRO pg_json_build_array(list) AS pg_json_build(list, 'array');

-- RegexDialect calls these.
CREATE MACRO pg_regexp_test(text, pattern, flags) AS regexp_matches(text, akkord_pattern(pattern, flags));
CREATE MACRO pg_regexp_call(pattern, flags) AS CAST(json_array(CAST(pattern AS VARCHAR), CAST(flags AS VARCHAR)) AS VARCHAR);
CREATE MACRO pg_regexp_groups(text, pattern, flags) AS
    CAST(from_json(akkord_matches(text, pg_regexp_call(pattern, flags)), '[["VARCHAR"]]') AS VARCHAR[][]);
CREATE MACRO pg_regexp_match(text, pattern, flags) AS CAST(pg_regexp_groups(text, pattern, flags)[1] AS VARCHAR[]);
CREATE MACRO pg_regexp_matches(text, pattern, flags) AS unnest(pg_regexp_groups(text, pattern, flags));
CREATE MACRO pg_regexp_replace(text, pattern, other, flags) AS
    akkord_replace(text, CAST(json_array(CAST(pattern AS VARCHAR), CAST(flags AS VARCHAR), CAST(other AS VARCHAR)) AS VARCHAR));
CREATE MACRO pg_regexp_split_to_array(text, pattern, flags) AS
    CAST(from_json(akkord_split(text, pg_regexp_call(pattern, flags || 'g')), '["VARCHAR"]') AS VARCHAR[]);
CREATE MACRO pg_regexp_split_to_table(text, pattern, flags) AS unnest(pg_regexp_split_to_array(text, pattern, flags));

-- JsonArithmetic calls these.
CREATE MACRO pg_decimal_operation(a, b, operation, counter) AS
    CAST(akkord_decimal(CAST(a AS VARCHAR) || (' ' || operation || ' ') || CAST(b AS VARCHAR), counter) AS DOUBLE);
CREATE MACRO pg_decimal_div(a, b, operation, counter) AS
    CAST(akkord_decimal(CAST(a AS VARCHAR) || ' div ' || CAST(b AS VARCHAR), counter) AS BIGINT);
CREATE MACRO pg_decimal_checked_double(number, counter) AS pg_decimal_operation(number, 0, '+', counter);
-- DuckDB takes doubles also for the remainder of wide decimals.
CREATE MACRO pg_decimal_remainder(a, b, operation, counter) AS coalesce(
    CASE WHEN typeof(a % b) = 'DOUBLE' THEN cast_to_type(pg_decimal_operation(a, b, '%', counter), a % b) END, a % b);
-- DecimalSums calls these. An addend is either a decimal with up to 12 digits after the point, or a rest that is added in binary.
CREATE MACRO pg_decimal_pattern() AS '^-?(?:\d+\.\d{1,12}|\d(?:\.\d{1,3})?e-0\d|\d(?:\.\d+)?e\+1[5-8])$';
CREATE MACRO pg_decimal_addend(number) AS TRY_CAST(regexp_extract(CAST(CAST(number AS DOUBLE) AS VARCHAR), pg_decimal_pattern()) AS DECIMAL(38, 12));
CREATE MACRO pg_decimal_rest(number) AS TRY_CAST(regexp_replace(CAST(CAST(number AS DOUBLE) AS VARCHAR), pg_decimal_pattern(), '') AS DOUBLE);
CREATE MACRO pg_decimal_total(addends, rests, counter) AS CAST(akkord_decimal(concat(addends, ' total ', rests), counter) AS DOUBLE);
CREATE MACRO pg_decimal_mean(total, addends, counter) AS pg_decimal_operation(total, addends, 'mean', counter);
CREATE MACRO pg_decimal_widened(number, other) AS number + cast_to_type(0, other);
CREATE MACRO pg_round_float(number) AS CASE WHEN abs(number - trunc(number)) = 0.5 THEN 2 * round(number / 2) ELSE round(number) END;
CREATE MACRO pg_decimal_fractional(number) AS number + 0.000000000000000000;
CREATE MACRO pg_decimal_whole(number) AS round(number);
CREATE MACRO pg_decimal_digits(number) AS akkord_plain_number(CAST(number AS VARCHAR), '');
CREATE MACRO pg_decimal_double(number) AS CAST(CAST(number AS VARCHAR) AS DOUBLE);
CREATE MACRO pg_float4(number) AS CAST(number AS FLOAT);
CREATE MACRO pg_significant_digits(number, format) AS pg_decimal_digits(printf(format, CAST(number AS DOUBLE)));
CREATE MACRO pg_text_as_decimal(text) AS CAST(text AS DECIMAL(38, 18));

-- TimeArithmetic calls these. Each d is a denominator.
CREATE MACRO pg_numerator(a, d) AS round(CAST(a AS DOUBLE) * d);
CREATE MACRO pg_fraction(numerator, d) AS CAST(numerator AS DOUBLE) / d + 0.0;
CREATE MACRO pg_fraction_addend(a, d) AS CAST(pg_numerator(a, d) AS HUGEINT);
CREATE MACRO pg_fraction_sum(a, b, d) AS pg_fraction(pg_numerator(a, d) + pg_numerator(b, d), d);
CREATE MACRO pg_fraction_difference(a, b, d) AS pg_fraction(pg_numerator(a, d) - pg_numerator(b, d), d);
CREATE MACRO pg_fraction_remainder(a, b, d) AS pg_fraction(pg_numerator(a, d) % pg_numerator(b, d), d);
CREATE MACRO pg_fraction_quotient(a, b, d) AS pg_fraction(pg_numerator(a, d), pg_numerator(b, d));
CREATE MACRO pg_fraction_product(a, b, d_a, d_b, d) AS pg_fraction(pg_numerator(a, d_a) * pg_numerator(b, d_b), d);
CREATE MACRO pg_fraction_round(a, digits, d_a, d) AS pg_fraction(round(pg_numerator(a, d_a) / (d_a / d)), d);

-- Intervals calls these.
CREATE MACRO pg_months(span) AS 12 * year(span) + month(span);
CREATE MACRO pg_microseconds(span) AS 60000000 * (60 * hour(span) + minute(span)) + microsecond(span);
CREATE MACRO pg_time_as_interval(clock) AS to_microseconds(epoch_us(clock));
CREATE MACRO pg_divided_interval(m, d, us, divisor) AS CAST(akkord_interval_quotient(m || ' ' || d || ' ' || us, CAST(CAST(divisor AS DOUBLE) AS VARCHAR)) AS INTERVAL);
CREATE MACRO pg_interval_quotient(span, divisor) AS list_transform([{'s': span, 'd': divisor}],
    lambda __q: pg_divided_interval(pg_months(__q['s']), day(__q['s']), pg_microseconds(__q['s']), __q['d']))[1];
CREATE MACRO pg_interval_mean(spans) AS list_transform([spans], lambda __l:
    pg_interval_quotient(list_reduce(__l, lambda __a, __b: coalesce(__a + __b, __a, __b)), list_count(__l)))[1];

-- NumericFormulas and NumbersAsText call these.
CREATE MACRO pg_varchar(text) AS CAST(text AS VARCHAR) || '';
CREATE MACRO pg_unless_null(value, text) AS CASE WHEN value IS NOT NULL THEN text END;
CREATE MACRO pg_either(a, b) AS coalesce(a, b);
CREATE MACRO pg_scale(text) AS strlen(split_part(text, '.', 2));
CREATE MACRO pg_written_number(value) AS CAST(akkord_written_number(CAST(value AS VARCHAR), typeof(value)) AS JSON);
CREATE MACRO pg_written_numbers(list) AS list_transform(list, lambda __n: pg_written_number(__n));
CREATE MACRO pg_text_among(number, numbers, texts) AS texts[list_position(numbers, number)];
CREATE MACRO pg_texts_among(list, numbers, texts) AS list_transform([{'l': list, 'n': numbers, 't': texts}],
    lambda __a: list_transform(__a['l'], lambda __n: pg_text_among(__n, __a['n'], __a['t'])))[1];
CREATE MACRO pg_numeric_operation(a, b, operation) AS CAST(akkord_numeric_operation(a, operation || b) AS JSON);
CREATE MACRO pg_numeric_key(text) AS akkord_numeric_key(text, '');
CREATE MACRO pg_numeric_of_key(sort_key) AS CAST(split_part(sort_key, ':', -1) AS JSON);
CREATE MACRO pg_numeric_addend(text) AS CAST(akkord_numeric_addend(text, '') AS BIGNUM);
CREATE MACRO pg_numeric_sum(total, scale) AS CAST(akkord_numeric_sum(CAST(total AS VARCHAR), CAST(scale AS VARCHAR)) AS JSON);
CREATE MACRO pg_numeric_text(number, scales) AS akkord_numeric_text(CAST(number AS VARCHAR), CAST(scales AS VARCHAR));
CREATE MACRO pg_numeric_number(number, scales) AS CAST(pg_numeric_text(number, scales) AS JSON);
CREATE MACRO pg_numeric_digits(number, digits) AS pg_numeric_number(number, greatest(digits, 0));
CREATE MACRO pg_numeric_json(number, scales) AS CAST(akkord_numeric_json(CAST(number AS VARCHAR), CAST(scales AS VARCHAR)) AS JSON);
CREATE MACRO pg_numeric_texts(list, scales) AS list_transform(list, lambda __n: pg_numeric_text(__n, scales));
CREATE MACRO pg_numeric_jsons(list, scales) AS list_transform(list, lambda __n: pg_numeric_json(__n, scales));

-- Each postgres_NAME_N replaces the calls of NAME with N arguments, which DuckDB would answer otherwise than PostgreSQL.
CREATE MACRO pg_substring(text, start, count) AS CASE WHEN count < 0 THEN error('negative substring length not allowed')
    WHEN start + count IS NOT NULL THEN substring(text, greatest(start, 1), greatest(0, count + least(CAST(start AS BIGINT) - 1, 0))) END;
CREATE MACRO postgres_substring_3(text, start, count) AS pg_substring(text, start, count);
CREATE MACRO postgres_substr_3(text, start, count) AS pg_substring(text, start, count);
CREATE MACRO postgres_substr_2(text, start) AS substring(text, CASE WHEN start < 1 THEN 1 ELSE start END);
CREATE MACRO postgres_substring_2(text, start) AS CASE WHEN typeof(start) = 'VARCHAR'
    THEN error('substring with a pattern is not supported: use regexp_match') ELSE postgres_substr_2(text, TRY_CAST(start AS BIGINT)) END;
CREATE MACRO postgres_overlay_4(text, other, start, count) AS
    pg_substring(text, 1, start - 1) || other || postgres_substr_2(text, start + count);
CREATE MACRO postgres_overlay_3(text, other, start) AS postgres_overlay_4(text, other, start, length(other));
CREATE MACRO postgres_split_part_3(text, delimiter, part) AS CASE WHEN part = 0 THEN error('field position must not be zero')
    WHEN delimiter = '' THEN left(text, CASE WHEN abs(part) = 1 THEN length(text) WHEN part <> 0 THEN 0 END) ELSE split_part(text, delimiter, part) END;
CREATE MACRO postgres_string_to_array_2(text, delimiter) AS CASE WHEN text = '' THEN []
    WHEN delimiter = '' AND text IS NOT NULL THEN [text] ELSE string_split(text, coalesce(delimiter, '')) END;
CREATE MACRO postgres_to_hex_1(number) AS lower(CASE WHEN typeof(number) = 'INTEGER' THEN right(to_hex(number), 8) ELSE to_hex(number) END);
CREATE MACRO postgres_array_length_2(list, dimension) AS CAST(nullif(CASE WHEN dimension = 1 THEN len(list)
    WHEN dimension BETWEEN 2 AND 6 AND ends_with(typeof(list), repeat('[]', least(dimension, 6)))
    THEN json_array_length(to_json(list), '$' || repeat('[0]', least(dimension, 6) - 1)) END, 0) AS INTEGER);
CREATE MACRO postgres_json_strip_nulls_1(document) AS CAST(akkord_json_strip_nulls(CAST(CAST(document AS JSON) AS VARCHAR), '') AS JSON);
CREATE MACRO postgres_json_array_length_1(list) AS CAST(len(pg_json_elements(list)) AS INTEGER);
CREATE MACRO postgres_jsonb_array_length_1(list) AS postgres_json_array_length_1(list);
CREATE MACRO postgres_json_extract_path_2(document, a) AS
    coalesce(pg_json_member(document, a), pg_json_member(document, TRY_CAST(a AS BIGINT)));
CREATE MACRO postgres_json_extract_path_text_2(document, a) AS akkord_json_text(postgres_json_extract_path_2(document, a), '');
-- These two fail by a cast, which unlike error() is allowed inside try().
CREATE MACRO pg_year(year) AS CASE WHEN year < 1 THEN CAST(year || ' (a year before 1)' AS INTEGER) ELSE year END;
CREATE MACRO pg_finite(number) AS CASE WHEN isinf(number) THEN CAST(number || ' (out of range)' AS DOUBLE) ELSE number END;
CREATE MACRO pg_elements(list) AS coalesce(list, [NULL]);
CREATE MACRO pg_contains(list, part) AS CASE WHEN list IS NOT NULL THEN list_has_all(list, part) AND list_count(part) = len(part) END;
CREATE MACRO pg_contained(part, list) AS pg_contains(list, part);
CREATE MACRO pg_concatenate(a, b) AS
    CASE WHEN typeof(a || b) LIKE '%]' THEN coalesce(a || b, cast_to_type(a, a || b), cast_to_type(b, a || b)) ELSE a || b END;
CREATE MACRO pg_shift_right(value, bits) AS value >> (bits & CASE typeof(value) WHEN 'INTEGER' THEN 31 WHEN 'BIGINT' THEN 63 ELSE -1 END);
CREATE MACRO pg_output(value) AS CASE WHEN typeof(value) = 'BOOLEAN' THEN left(CAST(value AS VARCHAR), 1) ELSE pg_text(value) END;
CREATE MACRO postgres_array_to_string_2(list, delimiter) AS array_to_string(list_transform(list, lambda __v: pg_output(__v)), delimiter);
-- In PostgreSQL an abbreviation is a fixed offset, and UTC+2 is west of Greenwich.
CREATE MACRO pg_zone(name) AS coalesce(MAP {'CET': 'Etc/GMT-1', 'MET': 'Etc/GMT-1', 'BST': 'Etc/GMT-1', 'EET': 'Etc/GMT-2', 'IST': 'Etc/GMT-2', 'WET': 'UTC',
    'ART': 'Etc/GMT+3', 'NST': 'GMT-03:30', 'AST': 'Etc/GMT+4', 'ACT': 'Etc/GMT+5', 'CST': 'Etc/GMT+6', 'PST': 'Etc/GMT+8'}[upper(name)],
    CASE WHEN regexp_matches(name, '(?i)^(UTC|GMT)[-+]') THEN translate(name, '+-', '-+') ELSE name END);
-- DuckDB would read 03/04/26 as a day in the year 3.
CREATE MACRO pg_year_first(value) AS CASE WHEN CAST(CASE WHEN typeof(value) = 'VARCHAR' AND regexp_matches(CAST(value AS VARCHAR), '^\s*\d\d?[-/ ]')
    THEN 'a date without a four-digit year at its start' END AS DATE) IS NULL THEN value END;
-- The same check for a cast to a timestamp. It also rounds to microseconds.
CREATE MACRO pg_timestamp_text(value) AS CASE WHEN typeof(value) = 'VARCHAR'
    AND regexp_matches(CAST(value AS VARCHAR), '^(\s*\d\d?[-/ ]|[^.]*\.\d{6}[5-9])')
    THEN cast_to_type([akkord_timestamp_text(CAST(value AS VARCHAR), '')], [value])[1] ELSE value END;
CREATE MACRO pg_rounded_text(value) AS CASE WHEN typeof(value) = 'VARCHAR'
    THEN cast_to_type([akkord_rounded_time(CAST(value AS VARCHAR), '')], [value])[1] ELSE value END;
CREATE MACRO pg_rounded_texts(list) AS list_transform(list, lambda __text: pg_rounded_text(__text));
-- PostgreSQL rounds the half of a timestamp away from the year 2000. The places are negative.
CREATE MACRO pg_rounding(micros, places) AS to_microseconds(coalesce(CAST(round(CAST(micros AS DECIMAL(20, 0)), places) AS BIGINT) - micros, 0));
CREATE MACRO pg_rounded_timestamp(value, places) AS
    list_transform([value], lambda __t: __t + pg_rounding(epoch_us(__t) - 946684800000000, places))[1];
CREATE MACRO pg_rounded_timestamptz(value, places) AS pg_rounded_timestamp(value, places);
CREATE MACRO pg_rounded_interval(value, places) AS list_transform([value], lambda __t: __t + pg_rounding(microsecond(__t), places))[1];
CREATE MACRO pg_rounded_time(value, places) AS CAST(pg_rounded_interval(to_microseconds(epoch_us(value)), places) AS VARCHAR);
CREATE MACRO pg_series_start(start, stop) AS cast_to_type(start, replace_type(coalesce(start, stop), NULL::DATE, NULL::TIMESTAMPTZ));
CREATE MACRO pg_field_types(fields) AS json_type(to_json(pg_json_as_text(fields)), '$.*');
CREATE MACRO pg_row_is_null(fields) AS coalesce(list_distinct(pg_field_types(fields)) = ['NULL'], true);
CREATE MACRO pg_row_is_not_null(fields) AS coalesce(NOT list_contains(pg_field_types(fields), 'NULL'), false);
-- The value stays in the expression, since it may be an aggregate.
CREATE MACRO pg_type_name(value, name) AS left(typeof(value), 0) || name;
CREATE MACRO pg_zoned_date(value) AS replace_type(value, NULL::DATE, NULL::TIMESTAMPTZ);
CREATE MACRO pg_local_time(value) AS replace_type(value, NULL::TIMESTAMPTZ, NULL::TIMESTAMP);
-- A cast to bit(n) keeps the last bits of an integer, and the first of other values.
CREATE MACRO pg_bits(value, n) AS list_transform([CAST(CAST(value AS BIT) AS VARCHAR)], lambda __b:
    CAST(CASE WHEN typeof(value) LIKE '%INT%' THEN right(repeat(__b[1], n) || __b, n) ELSE rpad(__b, n, '0') END AS BIT))[1];
CREATE MACRO pg_bytea(text) AS CAST(text AS BLOB);
CREATE MACRO pg_sha256(bytes) AS unhex(sha256(bytes));
CREATE MACRO postgres_encode_2(bytes, format) AS CASE WHEN lower(format) = 'hex' THEN lower(hex(CAST(bytes AS BLOB)))
    ELSE pg_refuse('encode has only the format hex' || left(format, 0)) END;
-- A "char" is one signed byte. It is held as its text, which is octal beyond ASCII.
CREATE MACRO pg_char_byte(text) AS CASE WHEN regexp_full_match(text, '\\[0-3][0-7][0-7]')
    THEN 64 * ascii(text[2]) + 8 * ascii(text[3]) + ascii(text[4]) - 73 * ascii('0') ELSE CAST('0x0' || left(hex(text), 2) AS INTEGER) END;
CREATE MACRO pg_char_code(text) AS (pg_char_byte(text) + 128) % 256 - 128;
CREATE MACRO pg_char(value) AS list_transform(
    [CASE WHEN typeof(value) LIKE '%INT%' THEN (CAST(value AS TINYINT) + 256) % 256 ELSE pg_char_byte(CAST(value AS VARCHAR)) END],
    lambda __b: CASE WHEN __b = 0 THEN '' WHEN __b < 128 THEN chr(__b) ELSE printf('\%o', __b) END)[1];
-- The macros of ObjectNames call these.
CREATE MACRO pg_object_name(oid, names) AS coalesce(names[oid], oid);
CREATE MACRO pg_object_oid(name, oids) AS CAST(coalesce(oids[name], oids[replace(name, '"', '')],
    oids[regexp_replace(lower(trim(name)), '^"?pg_catalog"?\.|"|\s*\([\d, ]*\)', '', 'g')], name) AS BIGINT);
CREATE MACRO pg_row_or_null(fields, is_present) AS CASE WHEN is_present THEN fields END;
CREATE MACRO pg_unpadded(text, length) AS rtrim(text, ' ');
CREATE MACRO pg_untrimmed(text, length) AS text;
CREATE MACRO pg_trimmed(text) AS rtrim(text, ' ');
CREATE MACRO pg_trimmed_texts(list) AS list_transform(list, lambda __text: pg_trimmed(__text));
CREATE MACRO pg_padded_nullif(text, other) AS CASE WHEN pg_trimmed(text) = other THEN NULL ELSE text END;
CREATE MACRO pg_without_padding(text, width) AS coalesce(pg_refuse(CASE WHEN length(text) < width OR ends_with(text, ' ')
    THEN 'the trailing spaces of a char(n) or bpchar cannot be kept here; cast it to text, or write rpad(value, n, '' '')' END), text);
CREATE MACRO pg_padded(text, length) AS rpad(text, length, ' ');
CREATE MACRO pg_slice_bound(index) AS CASE WHEN index < 0 THEN 0 ELSE index END;
CREATE MACRO pg_subscript(index) AS CASE WHEN typeof(index) LIKE '%INT%' AND CAST(index AS VARCHAR) LIKE '-%' THEN NULL ELSE index END;
-- The inner cast fails for a text with a fraction, which DuckDB would round. Unlike error(), it is allowed inside try().
CREATE MACRO pg_whole(value) AS CASE WHEN CAST(CASE WHEN typeof(value) LIKE 'VARCHAR%' AND regexp_matches(CAST(value AS VARCHAR), '\.\d*[1-9]|[eE]-')
    THEN CAST(value AS VARCHAR) || ' (not a whole number)' END AS BIGINT) IS NULL THEN value END;

-- NestedMacros calls these.
CREATE MACRO pg_text_once(value) AS list_transform([value], lambda __once: pg_text(__once))[1];
CREATE MACRO pg_output_once(value) AS list_transform([value], lambda __once: pg_output(__once))[1];
CREATE MACRO pg_whole_once(value) AS list_transform([value], lambda __once: pg_whole(__once))[1];
CREATE MACRO pg_year_first_once(value) AS list_transform([value], lambda __once: pg_year_first(__once))[1];
CREATE MACRO pg_timestamp_text_once(value) AS list_transform([value], lambda __once: pg_timestamp_text(__once))[1];
CREATE MACRO pg_rounded_text_once(value) AS list_transform([value], lambda __once: pg_rounded_text(__once))[1];

-- Functions of PostgreSQL that DuckDB lacks or names otherwise.
CREATE MACRO btrim(text) AS trim(text), (text, characters) AS trim(text, characters);
CREATE MACRO date_bin(stride, source, origin) AS time_bucket(CAST(stride AS INTERVAL), source,
    cast_to_type(origin, source + INTERVAL 0 SECOND));
CREATE MACRO jsonb_array_length(list) AS CAST(json_array_length(list) AS INTEGER);
CREATE MACRO json_typeof(value) AS CASE json_type(value)
    WHEN 'VARCHAR' THEN 'string' WHEN 'BIGINT' THEN 'number' WHEN 'UBIGINT' THEN 'number' WHEN 'DOUBLE' THEN 'number'
    ELSE lower(json_type(value)) END;
CREATE MACRO jsonb_typeof(value) AS json_typeof(value);
CREATE MACRO to_jsonb(value) AS to_json(value);
CREATE MACRO quote_ident(name) AS
    CASE WHEN regexp_full_match(name, '[a-z_][a-z0-9_]*') THEN name ELSE '"' || replace(name, '"', '""') || '"' END;

CREATE MACRO quote_literal(value) AS
    if(contains(pg_text(value), '\'), 'E', '') || '''' || replace(replace(pg_text(value), '\', '\\'), '''', '''''') || '''';
CREATE MACRO quote_nullable(value) AS coalesce(quote_literal(value), 'NULL');
CREATE MACRO parse_ident(name) AS list_transform(regexp_extract_all(name, '"(?:[^"]|"")+"|[^."\s]+'),
    lambda part: if(part[1] = '"', replace(part[2:-2], '""', '"'), lower(part)));

-- The functions that clients call on the catalogue. An odd oid is a view in the schema latest.
CREATE MACRO current_database() AS 'akkord';
CREATE MACRO current_catalog() AS 'akkord';
CREATE MACRO current_schema() AS 'public';
CREATE MACRO current_schemas(implicit) AS CASE WHEN implicit THEN ['pg_catalog', 'public'] WHEN NOT implicit THEN ['public'] END;
CREATE MACRO current_setting(name) AS CASE lower(name)
    WHEN 'server_version' THEN '15.0' WHEN 'server_version_num' THEN '150000' WHEN 'server_encoding' THEN 'UTF8'
    WHEN 'client_encoding' THEN 'UTF8' WHEN 'standard_conforming_strings' THEN 'on' WHEN 'search_path' THEN 'public'
    WHEN 'jit' THEN 'off'
    WHEN 'max_index_keys' THEN '32' WHEN 'default_table_access_method' THEN 'heap' WHEN 'timezone' THEN system.main.current_setting('TimeZone')
    ELSE error('unrecognized configuration parameter "' || name || '"') END;
-- The SQL port runs a set_config that stands alone. Within a query it can only confirm a value, as asyncpg does for jit.
CREATE MACRO set_config(name, value, is_local) AS CASE WHEN memory.main.current_setting(name) = value THEN value
    ELSE pg_refuse('set_config within a query cannot change ' || name || ': use SET') END;
CREATE MACRO pg_table_is_visible(oid) AS oid % 2 = 0;
CREATE MACRO pg_encoding_to_char(encoding) AS 'UTF8';
CREATE MACRO pg_is_in_recovery() AS false;
CREATE MACRO format_type(oid, modifier) AS CASE oid
    WHEN 16 THEN 'boolean' WHEN 17 THEN 'bytea' WHEN 20 THEN 'bigint' WHEN 21 THEN 'smallint' WHEN 23 THEN 'integer'
    WHEN 25 THEN 'text' WHEN 114 THEN 'json' WHEN 700 THEN 'real' WHEN 701 THEN 'double precision' WHEN 1082 THEN 'date'
    WHEN 1083 THEN 'time without time zone' WHEN 1114 THEN 'timestamp without time zone'
    WHEN 1184 THEN 'timestamp with time zone' WHEN 1186 THEN 'interval' WHEN 2950 THEN 'uuid' WHEN 3802 THEN 'jsonb' WHEN 2249 THEN 'record'
    WHEN 18 THEN '"char"' WHEN 19 THEN 'name' WHEN 26 THEN 'oid' WHEN 1042 THEN 'character' WHEN 1043 THEN 'character varying'
    WHEN 1700 THEN 'numeric' || CASE WHEN modifier > 0 THEN '(' || ((modifier - 4) >> 16) || ',' || ((modifier - 4) & 65535) || ')' ELSE '' END
    WHEN oid THEN '???' END;
CREATE MACRO pg_get_expr(expression, relation) AS NULL::VARCHAR, (expression, relation, pretty) AS NULL::VARCHAR;
CREATE MACRO pg_get_constraintdef(oid) AS NULL::VARCHAR, (oid, pretty) AS NULL::VARCHAR;
CREATE MACRO pg_get_indexdef(oid) AS NULL::VARCHAR, (oid, position, pretty) AS NULL::VARCHAR;
CREATE MACRO pg_get_partkeydef(oid) AS NULL::VARCHAR;
CREATE MACRO pg_get_ruledef(oid) AS NULL::VARCHAR, (oid, pretty) AS NULL::VARCHAR;
CREATE MACRO pg_get_serial_sequence(relation, attribute) AS NULL::VARCHAR;
CREATE MACRO pg_tablespace_location(oid) AS NULL::VARCHAR;
CREATE MACRO pg_relation_size(oid) AS NULL::BIGINT;
CREATE MACRO pg_stat_get_numscans(oid) AS NULL::BIGINT;
CREATE MACRO col_description(oid, number) AS NULL::VARCHAR;
-- The catalogue lists only the topics that the user may read, and SQL writes none.
CREATE MACRO has_table_privilege(relation, privilege) AS privilege ILIKE '%select%', (who, relation, privilege) AS privilege ILIKE '%select%';
CREATE MACRO has_any_column_privilege(relation, privilege) AS has_table_privilege(relation, privilege),
    (who, relation, privilege) AS has_table_privilege(relation, privilege);
CREATE MACRO pg_get_statisticsobjdef_columns(oid) AS NULL::VARCHAR;
CREATE MACRO pg_relation_is_publishable(oid) AS false;
CREATE MACRO pg_table_size(oid) AS NULL::BIGINT;
CREATE MACRO pg_total_relation_size(oid) AS NULL::BIGINT;
CREATE MACRO obj_description(oid) AS NULL::VARCHAR, (oid, catalog) AS NULL::VARCHAR;
CREATE MACRO pg_get_keywords() AS TABLE SELECT keyword_name AS word FROM duckdb_keywords() WHERE keyword_category = 'reserved';
-- JDBC calls it only on pg_index, which has no rows.
CREATE MACRO _pg_expandarray(list) AS {'x': list[1], 'n': 1};
CREATE MACRO array_upper(list, dimension) AS postgres_array_length_2(list, dimension);
CREATE MACRO array_lower(list, dimension) AS CASE WHEN array_upper(list, dimension) > 0 THEN 1 END;

-- No file, no network, and no way back. A statement's connection may still choose its time zone and its buffer.
SET GLOBAL enable_external_access = false;
SET GLOBAL allowed_configs = ['TimeZone', 'streaming_buffer_size'];
SET GLOBAL lock_configuration = true;
