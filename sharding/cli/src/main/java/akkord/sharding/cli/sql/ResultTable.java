package akkord.sharding.cli.sql;

import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.sql.SqlType;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Rows in aligned columns. It holds back a page of rows to measure them; a later page may widen a column. */
final class ResultTable implements ResultFormat.Printer {

    private static final int PAGE_ROWS = 1000;
    private static final int PAGE_CHARS = 1 << 20;

    /** A longer value is printed whole, and does not widen its column further. */
    private static final int WIDTH_MAX = 80;

    private final PrintWriter out;
    private final int[] widths;
    private final boolean[] isNumber;
    private final List<List<String>> page = new ArrayList<>();
    private long pageChars;
    private boolean hasHeading;

    ResultTable(List<SqlColumn> columns, PrintWriter out) {
        this.out = out;
        widths = new int[columns.size()];
        isNumber = new boolean[columns.size()];
        for (int i = 0; i < widths.length; i++) {
            String type = columns.get(i).getType();
            isNumber[i] = !SqlType.isArray(type)
                    && SqlType.elementOf(type).filter(SqlType::isNumber).isPresent();
        }
        row(columns.stream().map(SqlColumn::getName).toList());
    }

    @Override
    public void row(List<@Nullable String> values) {
        List<String> cells = new ArrayList<>();
        for (String value : values) {
            String cell = value == null ? "NULL" : printable(value);
            widths[cells.size()] = Math.max(widths[cells.size()], Math.min(WIDTH_MAX, width(cell)));
            pageChars += cell.length();
            cells.add(cell);
        }
        page.add(cells);
        if (page.size() > PAGE_ROWS || pageChars > PAGE_CHARS) flush();
    }

    @Override
    public void flush() {
        for (List<String> cells : page) {
            StringJoiner line = new StringJoiner("  ");
            for (int i = 0; i < widths.length; i++) {
                String padding = " ".repeat(Math.max(0, widths[i] - width(cells.get(i))));
                line.add(isNumber[i] ? padding + cells.get(i) : cells.get(i) + (i == widths.length - 1 ? "" : padding));
            }
            out.println(line);
            if (!hasHeading) out.println(rule());
            hasHeading = true;
        }
        page.clear();
        pageChars = 0;
    }

    private String rule() {
        StringJoiner rule = new StringJoiner("  ");
        for (int width : widths) rule.add("-".repeat(width));
        return rule.toString();
    }

    private static int width(String cell) {
        return cell.codePointCount(0, cell.length());
    }

    /** A record's text must not move the cursor of the terminal. */
    static String printable(String text) {
        if (text.chars().noneMatch(Character::isISOControl)) return text;
        StringBuilder shown = new StringBuilder();
        text.chars().forEach(one -> {
            int known = "\n\r\t".indexOf(one);
            if (known >= 0) shown.append('\\').append("nrt".charAt(known));
            else if (Character.isISOControl(one)) shown.append(String.format("\\x%02x", one));
            else shown.append((char) one);
        });
        return shown.toString();
    }
}
