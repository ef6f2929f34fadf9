package akkord.actors.schema.core;

import akkord.protocol.schema.Deflation;
import akkord.protocol.schema.SchemaText;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The texts of all schemas, by id. Texts with neighbouring ids are compressed together, because they share most of their words:
 * alone, a typical schema compresses to a half, and in a block to less than a fifth.
 */
final class SchemaTexts {

    /** Part of the stored form. */
    private static final int IDS_PER_BLOCK = 32;

    private static final int NONE = -1;

    /** Each block is the deflated sequence of its texts, each with its id and length in front. */
    private final Map<Integer, byte[]> blocks;

    /** Texts that are compressed already. */
    private final Map<Integer, SchemaText> longTexts;

    private long bytes;

    /** The block that was changed last. Its entry in {@link #blocks} is outdated until {@link #seal}. */
    private int openBlock = NONE;

    private Map<Integer, byte[]> openTexts = Map.of();

    /** The block that was read last, because lists read neighbouring ids. */
    private int readBlock = NONE;

    private Map<Integer, byte[]> readTexts = Map.of();

    SchemaTexts(Map<Integer, byte[]> blocks, Map<Integer, SchemaText> longTexts) {
        this.blocks = new HashMap<>(blocks);
        this.longTexts = new HashMap<>(longTexts);
        for (byte[] block : blocks.values()) bytes += block.length;
        for (SchemaText text : longTexts.values()) bytes += text.bytes().length;
    }

    SchemaText get(int id) {
        SchemaText longText = longTexts.get(id);
        if (longText != null) return longText;
        int block = id / IDS_PER_BLOCK;
        if (block != openBlock && block != readBlock) {
            readTexts = inflate(block);
            readBlock = block;
        }
        byte[] text = Objects.requireNonNull((block == openBlock ? openTexts : readTexts).get(id), "an unknown id");
        return new SchemaText(text, text.length);
    }

    void put(int id, SchemaText text) {
        if (text.length() <= SchemaText.PLAIN_BYTES_MAX) open(id).put(id, text.bytes());
        else {
            longTexts.put(id, text);
            bytes += text.bytes().length;
        }
    }

    void remove(int id) {
        SchemaText longText = longTexts.remove(id);
        if (longText == null) open(id).remove(id);
        else bytes -= longText.bytes().length;
    }

    /** The compressed size, without the changes of the open block. */
    long bytes() {
        return bytes;
    }

    Map<Integer, byte[]> blocks() {
        seal();
        return Map.copyOf(blocks);
    }

    Map<Integer, SchemaText> longTexts() {
        return Map.copyOf(longTexts);
    }

    private Map<Integer, byte[]> open(int id) {
        int block = id / IDS_PER_BLOCK;
        if (block != openBlock) {
            seal();
            openTexts = inflate(block);
            openBlock = block;
            if (readBlock == block) readBlock = NONE;
        }
        return openTexts;
    }

    private void seal() {
        if (openBlock == NONE) return;
        byte[] before = blocks.remove(openBlock);
        if (before != null) bytes -= before.length;
        if (!openTexts.isEmpty()) {
            byte[] after = deflate(openTexts);
            blocks.put(openBlock, after);
            bytes += after.length;
        }
        openBlock = NONE;
        openTexts = Map.of();
    }

    private static byte[] deflate(Map<Integer, byte[]> texts) {
        ByteBuffer plain = ByteBuffer.allocate(texts.values().stream()
                .mapToInt(text -> 2 * Integer.BYTES + text.length)
                .sum());
        texts.forEach((id, text) -> plain.putInt(id).putInt(text.length).put(text));
        return Deflation.deflate(plain.array());
    }

    private Map<Integer, byte[]> inflate(int block) {
        Map<Integer, byte[]> texts = new TreeMap<>();
        byte[] deflated = blocks.get(block);
        if (deflated == null) return texts;
        for (ByteBuffer plain = ByteBuffer.wrap(Deflation.inflate(deflated)); plain.hasRemaining(); ) {
            int id = plain.getInt();
            byte[] text = new byte[plain.getInt()];
            plain.get(text);
            texts.put(id, text);
        }
        return texts;
    }
}
