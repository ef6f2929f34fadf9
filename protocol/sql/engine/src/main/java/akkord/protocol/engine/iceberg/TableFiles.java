package akkord.protocol.engine.iceberg;

import akkord.protocol.engine.duckdb.Database;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.TableCall;
import akkord.protocol.grpc.engine.TableReply;
import akkord.protocol.iceberg.TableFileNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.iceberg.io.SeekableInputStream;

/** One statement's access to the files of a topic's table, by their URIs. Any thread. */
@SuppressWarnings("serial") // never serialized
final class TableFiles implements FileIO {

    private final SessionLink link;
    private final String topic;
    private final Path folder;
    private final long cacheBytesMax;
    private final Set<Path> used = ConcurrentHashMap.newKeySet();
    private final Set<Path> temporary = ConcurrentHashMap.newKeySet();
    private final Set<String> unsent = ConcurrentHashMap.newKeySet();

    TableFiles(SessionLink link, EngineSetup setup, String topic, long cacheBytesMax) {
        this.link = link;
        this.topic = topic;
        this.cacheBytesMax = cacheBytesMax;
        folder = Database.filesFolder(setup);
        folder.toFile().mkdirs();
    }

    void call(TableCall.Builder call) {
        link.call(NodeCall.newBuilder().setTable(call.setTopic(topic)), TableReply.parser());
    }

    /** Returns a copy of the file, which the node downloads unless the process has it. */
    Path read(String uri) {
        return cached(
                TableFileNames.nameOf(uri),
                target -> call(TableCall.newBuilder().setDownload(uri).setPath(target.toString())));
    }

    /** Returns the cached file of this name. @param maker writes it if it is missing */
    Path cached(String name, Consumer<Path> maker) {
        Path file = use(name);
        if (Files.exists(file)) return file;
        Path partial = temporary();
        maker.accept(partial);
        try {
            return Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns where to write a new file, which the next {@link #flush} uploads. */
    Path create(String uri) {
        unsent.add(uri);
        return use(TableFileNames.nameOf(uri));
    }

    /** Returns the name for a file that ends with the statement. */
    Path temporary() {
        Path file = folder.resolve(UUID.randomUUID() + ".tmp");
        temporary.add(file);
        return file;
    }

    /** Uploads the new files, and lets the cache delete all copies that were returned so far. */
    void flush() {
        for (String uri : unsent)
            call(TableCall.newBuilder()
                    .setUpload(uri)
                    .setPath(use(TableFileNames.nameOf(uri)).toString()));
        unsent.clear();
        release();
    }

    private Path use(String name) {
        Path file = folder.resolve(name);
        if (used.add(file)) FileCache.OF_PROCESS.use(file);
        return file;
    }

    private void release() {
        FileCache.OF_PROCESS.release(used, cacheBytesMax);
        used.clear();
    }

    @Override
    public void close() {
        unsent.forEach(this::deleteFile);
        temporary.forEach(file -> file.toFile().delete());
        release();
    }

    /** Deletes only a file that was not uploaded. The others are left to the sweep. */
    @Override
    public void deleteFile(String uri) {
        if (unsent.remove(uri)) discardCopy(uri);
    }

    /** Frees the space of a file that the table no longer has. Only for a writer, which has its process to itself. */
    void discardCopy(String uri) {
        use(TableFileNames.nameOf(uri)).toFile().delete();
    }

    @Override
    public Map<String, String> properties() {
        return Map.of();
    }

    @Override
    public InputFile newInputFile(String uri) {
        return new StoredFile(this, uri);
    }

    @Override
    public OutputFile newOutputFile(String uri) {
        return new StoredFile(this, uri);
    }

    private record StoredFile(TableFiles files, String location) implements InputFile, OutputFile {

        @Override
        public long getLength() {
            return files.read(location).toFile().length();
        }

        @Override
        public SeekableInputStream newStream() {
            return org.apache.iceberg.Files.localInput(files.read(location).toFile())
                    .newStream();
        }

        @Override
        public boolean exists() {
            return Files.exists(files.read(location));
        }

        @Override
        public PositionOutputStream create() {
            return org.apache.iceberg.Files.localOutput(files.create(location).toFile())
                    .createOrOverwrite();
        }

        @Override
        public PositionOutputStream createOrOverwrite() {
            return create();
        }

        @Override
        public InputFile toInputFile() {
            return this;
        }
    }
}
