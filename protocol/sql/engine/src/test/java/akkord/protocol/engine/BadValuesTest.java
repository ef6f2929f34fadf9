package akkord.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement at rest has the right result or fails, unless it is lenient. */
class BadValuesTest {

    private final MemoryNode node = new MemoryNode();

    BadValuesTest() {
        node.write("t", Collections.nCopies(20, "a={'kind':'sale','amount':10}").toArray(String[]::new));
    }

    @Test
    void aNumberInQuotesFailsASumUntilItsColumnIsDeclared() {
        node.write("t", "{'amount':'100'}", "{'amount':70}", "{}", "{'amount':null}");

        assertThatThrownBy(() -> node.rows("SELECT sum(amount) FROM t"))
                .hasMessage(
                        "the record of \"t\" in partition 0 at offset 20 has a field \"amount\" that is not of the type bigint");

        node.isLenient = true;
        assertThat(node.rows("SELECT sum(amount) FROM t")).containsExactly("270");
        assertThat(node.notices).singleElement().asString().contains("offset 20");

        node.isLenient = false;
        for (String type : new String[] {"bigint", "numeric(9,0)", "float8", "text"}) {
            node.topic("t").setDeclaredColumns("amount " + type);
            assertThat(node.rows("SELECT sum(amount::int) FROM t")).as(type).containsExactly("370");
            assertThat(node.notices).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'amount':'n/a'}",
                "{'amount':true}",
                "{'amount':[1]}",
                "{'amount':1",
                "[{'amount':1}]",
                "plain text"
            })
    void anyValueThatWouldBeLeftOutFailsTheSum(String value) {
        node.write("t", value);

        assertThatThrownBy(() -> node.rows("SELECT sum(amount) FROM t")).hasMessageContaining("at offset 20");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "* FROM t",
                "count(amount) FROM t",
                "count(*) FROM t WHERE amount > 50",
                "count(*) FROM t WHERE amount IS NULL",
                "count(*) FROM t WHERE try(amount + 1) > 0",
                "count(*) FROM t JOIN (VALUES (100)) v(amount) USING (amount)",
                "amount FROM t ORDER BY amount DESC NULLS LAST LIMIT 1",
                "to_json(t) FROM t",
                "sum(amount) FROM latest.t",
                "sum(amount) FROM tumble(t, _timestamp, interval '1 day')"
            })
    void everyUseOfABadValueFails(String select) {
        node.write("t", "b={'amount':'100'}");

        assertThatThrownBy(() -> node.rows("SELECT " + select)).hasMessageContaining("at offset 20");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            count(*), count(kind) FROM t; 22|22
            sum(amount) FROM t WHERE kind = 'sale'; 201
            sum(amount) FROM t WHERE _offset <> 20; 201
            sum(amount) FROM t WHERE _key LIKE 'a%'; 200
            sum(amount) FROM latest.t; 11
            """)
    void aBadValueThatTheStatementDoesNotUseIsHarmless(String select, String result) {
        node.write("t", "b={'kind':'note','amount':'none'}", "b={'kind':'sale','amount':1}");

        assertThat(node.rows("SELECT " + select)).containsExactly(result);
        assertThat(node.notices).isEmpty();
    }

    @Test
    void aStarShowsAValueWithoutFields() {
        node.write("t", "plain text");

        assertThat(node.rows("SELECT * FROM t"))
                .last()
                .asString()
                .startsWith("null|null|")
                .contains("plain text");
    }

    @Test
    void aLookupFailsOnlyForTheKeyWithTheBadValue() {
        node.topic("u").setKeyColumn("id");
        node.write("u", "1={'id':1,'v':1}", "2={'id':2,'v':'odd'}");

        assertThatThrownBy(() -> node.rows("SELECT v FROM u WHERE id = 2")).hasMessageContaining("at offset 1");
        assertThat(node.rows("SELECT v FROM u WHERE id = 1")).containsExactly("1");
    }

    @Test
    void aTombstoneFailsOnlyACountOfRowsThatDoesNotMentionIt() {
        node.write("t", "a=");

        assertThatThrownBy(() -> node.rows("SELECT count(*) FROM t"))
                .hasMessageContainingAll("at offset 20", "tombstone");
        assertThat(node.rows("SELECT count(*) FROM t WHERE _value IS NOT NULL")).containsExactly("20");
        assertThat(node.rows("SELECT count(*) FROM t WHERE amount > 0")).containsExactly("20");
        assertThat(node.rows("SELECT sum(amount), count(_offset) FROM t")).containsExactly("200|21");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {"'2026-03-01T12:00:00Z'; 'noon'", "1772366400000; 1772366400", "1000; -1"})
    void anInvalidTimeFailsAWindowAndAMissingOneIsInNone(String valid, String invalid) {
        String count = "SELECT count(*) FROM tumble(u, t, interval '1 day')";
        node.write("u", "{'t':" + valid + "}", "{}");
        assertThat(node.rows(count)).containsExactly("1");

        node.write("u", "{'t':" + invalid + "}");

        assertThatThrownBy(() -> node.rows(count)).hasMessageContainingAll("at offset 2", "no valid time");
        assertThat(node.rows(count + " WHERE _offset < 2")).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            1.005 UNION ALL SELECT amount::numeric(38, 1) FROM t; different scales
            ('0.1234567890123456' || amount)::numeric FROM t; name a scale
            repeat('x', amount / 5), amount / 4 FROM t; write div(a, b)
            """)
    void aStatementThatWouldDropDigitsIsRefused(String select, String advice) {
        assertThatThrownBy(() -> node.rows("SELECT " + select)).hasMessageContaining(advice);
    }

    @Test
    void aSumOfAnUnknownColumnNamesIt() {
        assertThatThrownBy(() -> node.rows("SELECT sum(amont) FROM t")).hasMessage("column \"amont\" does not exist");
    }

    @Test
    void aQuotientMayBeCastToNumeric() {
        assertThat(node.rows("SELECT (amount / 3)::numeric FROM t LIMIT 1")).containsExactly("3.333333333333");
    }
}
