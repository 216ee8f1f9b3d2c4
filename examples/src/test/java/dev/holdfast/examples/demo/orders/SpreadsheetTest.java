package dev.holdfast.examples.demo.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Orders as spreadsheets and people save them: the same orders, or a message that names the line, the value and the remedy. */
final class SpreadsheetTest {

    private static final String HEADER = "order,account,item,quantity,cents\n";
    private static final List<Order> ORDERS =
            List.of(new Order("O-1", "A-1", "pen", 2, 150), new Order("O-2", "Smith, J.", "Füller", 1, 1_999));

    private static Orders read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Orders read(byte[] bytes) throws IOException {
        return OrderFile.read("the test", new ByteArrayInputStream(bytes), StandardCharsets.UTF_8);
    }

    private static void holdsTheOrders(Orders read) {
        assertThat(read.problems()).isEmpty();
        assertThat(read.orders()).isEqualTo(ORDERS);
    }

    @ParameterizedTest
    @ValueSource(strings = {";", "\t", "|", ","})
    void columnsAreSeparatedByWhatTheFirstRowShows(String separator) throws IOException {
        String rows = "O-1;A-1;pen;2;150\nO-2;\"Smith, J.\";Füller;1;1999\n".replace(";", separator);
        holdsTheOrders(read(rows));
        holdsTheOrders(read(HEADER.replace(",", separator) + rows));
        holdsTheOrders(read("sep=" + separator + "\r\n" + HEADER.replace(",", separator) + rows));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void utf16WithoutABomNeedsTheOption(String encoding) throws IOException {
        Charset charset = Charset.forName(encoding);
        byte[] text = (HEADER + "O-1,A-1,pen,2,150\nO-2,\"Smith, J.\",Füller,1,1999\n").getBytes(charset);
        assertThatThrownBy(() -> read(text))
                .hasMessageEndingWith("save the file as UTF-8, or set its encoding with --encoding");
        holdsTheOrders(OrderFile.read("the test", new ByteArrayInputStream(text), charset));
    }

    @Test
    void surrogatePairsStayWhole() throws IOException {
        String item = Character.toString(0x1F400) + Character.toString(0x1F401);
        assertThat(read("O-1,A-1,pen,2,150\nO-2,A-1," + item + ",2,150\nO-3,A-1,pen,2,150\n")
                        .orders())
                .extracting(Order::item)
                .containsExactly("pen", item, "pen");
    }

    @Test
    void aLineBeyondTheParsersLimitIsRefused() {
        assertThatThrownBy(() -> read("x".repeat(17 << 20)))
                .hasMessage("the test is not CSV: it has a line that is too long");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "X-UTF-32LE-BOM"})
    void aBomSetsTheEncoding(String encoding) throws IOException {
        byte[] text =
                (HEADER + "O-1,A-1,pen,2,150\nO-2,\"Smith, J.\",Füller,1,1999\n").getBytes(Charset.forName(encoding));
        holdsTheOrders(read(text));
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(zipped)) {
            gzip.write(text);
        }
        holdsTheOrders(read(zipped.toByteArray()));
        assertThatThrownBy(() -> read(Arrays.copyOf(zipped.toByteArray(), zipped.size() - 12)))
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("the test is not a valid gzip file: ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2.0|2", "2,00|2", "1,999|1999", "1,999.00|1999", "1.999,0|1999", "1,234,567|1234567",
                        "1.234.567|1234567",
                "1 999|1999", "1\u00a0999|1999", "1\u202f999,0|1999", "1'999|1999", "2E+00|2", "1.999E+03|1999",
                        "1e+05|100000",
                "0.000|0", "1999.000|1999"
            })
    void numbersAreReadAsTheyAreWritten(String written, long cents) throws IOException {
        Orders orders = read("O-1,A-1,pen,2,\"" + written + "\"\n");
        assertThat(orders.problems()).isEmpty();
        assertThat(orders.orders()).containsExactly(new Order("O-1", "A-1", "pen", 2, cents));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1.999|may be 1999 or a fraction: write it without the '.'",
                "1.000|may be 1000 or a fraction: write it without the '.'",
                "2.05E+03|may have lost digits: write it without an exponent",
                "19.99|is not a whole number from 0 to 100000000",
                "1,99|is not a whole number from 0 to 100000000",
                "1,999,99|is not a whole number from 0 to 100000000",
                "1E+999999999|is not a whole number from 0 to 100000000",
                "12 EUR|is not a whole number from 0 to 100000000"
            })
    void whatMayBeTwoNumbersIsNotGuessed(String written, String why) throws IOException {
        Orders orders = read("O-1,A-1,pen,2,150\nO-2,A-1,pen,2,\"" + written + "\"\n");
        assertThat(orders.orders()).hasSize(1);
        assertThat(orders.problems()).containsExactly("line 2: cents \"" + written + "\" " + why);
    }

    /** Who separates columns by semicolons has decimal commas, mostly. */
    @Test
    void aCommaBetweenSemicolonsIsNotGuessedEither() throws IOException {
        Orders orders = read("O-1;A-1;pen;2,0;150\nO-2;A-1;pen;1;1,999\n");
        assertThat(orders.orders()).containsExactly(ORDERS.get(0));
        assertThat(orders.problems())
                .containsExactly("line 2: cents \"1,999\" may be 1999 or a fraction: write it without the ','");
    }

    @Test
    void aLineBreakWithinQuotesIsASpace() throws IOException {
        Orders orders = read(HEADER + "O-2,\"Smith,\r\nJ.\",Füller,1,1999\nO-3,A-1,pen,many,1\n");
        assertThat(orders.orders()).containsExactly(ORDERS.get(1));
        assertThat(orders.problems()).containsExactly("line 4: quantity \"many\" is not a whole number from 1 to 1000");
    }

    /** Also where a later quote would close it. */
    @Test
    void aQuoteThatIsNeverClosedCostsOneRow() throws IOException {
        Orders orders = read("O-0,\"A-1,pen,2,150\nO-1,A-1,pen,2,150\nO-2,\"Smith, J.\",Füller,1,1999\n"
                + "O-3,\"A-1,pen,2,150\nO-4,A-1,pen\",2,150\n");
        assertThat(orders.orders())
                .containsExactly(ORDERS.get(0), ORDERS.get(1), new Order("O-4", "A-1", "pen\"", 2, 150));
        assertThat(orders.problems())
                .containsExactly(
                        "line 1: a quote is not closed, or not at the end of its field",
                        "line 4: a quote is not closed, or not at the end of its field");
    }

    /** They are names of locks: two spellings would be two accounts. */
    @ParameterizedTest
    @ValueSource(strings = {"J. Mu\u0308ller", "J.\u00a0M\u00fcller", " J. \tM\u00fcller "})
    void whatLooksTheSameIsOneAccount(String account) throws IOException {
        assertThat(read("O-1," + account + ",pen,2,150\n").accounts()).containsExactly("J. M\u00fcller");
    }

    @Test
    void titlesAboveTheHeaderAndRowsOfSeparatorsAreNoOrders() throws IOException {
        holdsTheOrders(read("Orders, March, 2026, Berlin, DE\n;;;;\nitem;cents;quantity;account;order\n"
                + "pen;150;2;A-1;O-1\n;;;;\nFüller;1999;1;Smith, J.;O-2\n;;;;\n"));
    }

    @Test
    void columnsMayChangeWhereFilesWerePutTogether() throws IOException {
        holdsTheOrders(read(HEADER + "O-1,A-1,pen,2,150\n\uFEFFcents,quantity,item,account,order\n"
                + "1999,1,Füller,\"Smith, J.\",O-2\n"));
    }

    @Test
    void aRowWithAnotherSeparatorIsToldSo() throws IOException {
        assertThat(read("O-1,A-1,pen,2,150\nO-2;A-1;pen;2;150\n").problems())
                .containsExactly("line 2: columns are separated by ';' instead of ','");
    }

    @Test
    void aWorkbookIsNoCsv() {
        assertThatThrownBy(() -> read(new byte[] {'P', 'K', 3, 4, 20, 0}))
                .hasMessage("the test is a workbook or an archive: save it as CSV, in Excel as \"CSV UTF-8\"");
    }
}
