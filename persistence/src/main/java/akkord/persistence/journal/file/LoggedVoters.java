package akkord.persistence.journal.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * Reads the voters from the Raft log's files. Ratis stores them in a separate file only after the entry is applied, so
 * a crash just before would otherwise make a node forget its voters.
 */
public final class LoggedVoters {

    private LoggedVoters() {}

    /** The last entry that changes the voters, or null. The log must have been healed. */
    public static @Nullable LogEntryProto last(Path log) throws IOException {
        if (!Files.isDirectory(log)) return null;
        LogEntryProto last = null;
        try (var files = Files.newDirectoryStream(log, "log_*")) {
            for (Path file : files) {
                byte[] bytes = Files.readAllBytes(file);
                for (RaftLogFiles.Frame frame : RaftLogFiles.entries(bytes)) {
                    if (!changesVoters(bytes, frame)) continue;
                    LogEntryProto entry = LogEntryProto.parseFrom(input(bytes, frame));
                    if (last == null || entry.getIndex() > last.getIndex()) last = entry;
                }
            }
        }
        return last;
    }

    /** Reads only the field numbers, to avoid parsing a large payload. */
    private static boolean changesVoters(byte[] bytes, RaftLogFiles.Frame frame) throws IOException {
        CodedInputStream in = input(bytes, frame);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == LogEntryProto.CONFIGURATIONENTRY_FIELD_NUMBER) return true;
            if (!in.skipField(tag)) return false;
        }
        return false;
    }

    private static CodedInputStream input(byte[] bytes, RaftLogFiles.Frame frame) {
        return CodedInputStream.newInstance(bytes, frame.from(), frame.length());
    }
}
