package dev.runbook.etcd.core.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;

/** A key in the etcd store, with its metadata. The value is empty if only keys were requested. */
public record KeyEntry(
        ByteString key, ByteString value, long createRevision, long modRevision, long version, long lease) {
    static KeyEntry of(KeyValue entry) {
        return new KeyEntry(
                entry.getKey(),
                entry.getValue(),
                entry.getCreateRevision(),
                entry.getModRevision(),
                entry.getVersion(),
                entry.getLease());
    }
}
