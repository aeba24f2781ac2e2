package dev.runbook.engine.runtime.journal;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.runtime.journal.RunEvent.MissingPlanParts;
import dev.runbook.engine.runtime.journal.RunEvent.RunBegan;
import dev.runbook.engine.runtime.journal.RunEvent.RunPlanned;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The file in which a host stores its share of a plan, so that another controller can take over the run. The file has
 * three sections:
 *
 * <ol>
 *   <li>the outline of the plan, as two journal records;
 *   <li>the {@link Index};
 *   <li>the host's own {@link PlanPart}.
 * </ol>
 *
 * <p>The first two sections are the same on every host, and their SHA-256 identifies the plan. Earlier versions wrote
 * only the first section, with the complete plan in it.
 */
public record HostPlanFile(String text) {
    /** No section contains this line, because sections consist of JSON or base64. */
    private static final String SEPARATOR = "\n--\n";

    /**
     * The section that names the parts of the plan.
     *
     * @param partSha256 the SHA-256 of each host's own section
     * @param controllerPart the controller's {@link PlanPart}, encrypted with a {@link SharedKey}
     */
    public record Index(Map<String, String> partSha256, String controllerPart) {
        public Index {
            partSha256 = new TreeMap<>(partSha256);
            Objects.requireNonNull(controllerPart);
        }
    }

    /**
     * The section that only one host stores.
     *
     * @param salt keeps other hosts from testing guesses against the digest of the section
     * @param keyShare the share of the holder with the number {@code keyHolder}, as a decimal number
     */
    record OwnDocument(String host, String salt, int keyHolder, String keyShare, PlanPart part) {
        OwnDocument {
            Objects.requireNonNull(host);
            Objects.requireNonNull(part);
            var _ = new BigInteger(keyShare);
        }
    }

    /**
     * The start event and the plan of a run, as far as they were read from the hosts.
     *
     * @param sha256 see {@link HostPlanFile#computeSha256}
     */
    public record StoredPlan(RunBegan began, RunPlanned planned, String sha256) {}

    /** Returns the file of each host that stores a part of the plan. */
    public static Map<String, HostPlanFile> split(RunBegan began, RunPlanned planned, Set<String> hosts) {
        var key = SharedKey.generate(hosts.size());
        var sections = new TreeMap<String, String>();
        for (var host : hosts) {
            int holder = sections.size() + 1;
            sections.put(
                    host,
                    encode(new OwnDocument(
                            host,
                            SharedKey.generateNumber().toString(),
                            holder,
                            key.computeShare(holder).toString(),
                            PlanPart.ofHost(began, planned, host))));
        }
        var digests = new TreeMap<>(sections);
        digests.replaceAll((_, section) -> Sha256.hashText(section));
        var outline = JournalFile.serializeEvent(List.of(PlanPart.outline(began), PlanPart.outline(planned)));
        var index = new Index(digests, key.encrypt(encode(PlanPart.ofController(began, planned, hosts))));
        var shared = StoredPlanCompression.compress(outline) + SEPARATOR + encode(index) + SEPARATOR;
        var files = new TreeMap<String, HostPlanFile>();
        sections.forEach((host, section) -> files.put(host, new HostPlanFile(shared + section)));
        return files;
    }

    /**
     * Returns the hex SHA-256 that identifies the plan. The result is the same on every host of a run, but only if the
     * host's own section matches the digest that the index has for that host.
     */
    public String computeSha256(String host) {
        var sections = listSections();
        try {
            if (sections.size() == 3
                    && Sha256.hashText(sections.get(2))
                            .equals(decode(sections.get(1), Index.class)
                                    .partSha256()
                                    .get(host))) {
                return computeSharedSha256(sections);
            }
        } catch (IOException unreadableIndex) {
            // Like any other damage, this results in a digest that no other host has.
        }
        return Sha256.hashText(text + (sections.size() == 1 ? "" : host));
    }

    private static String computeSharedSha256(List<String> sections) {
        return Sha256.hashText(sections.get(0) + SEPARATOR + sections.get(1));
    }

    private List<String> listSections() {
        return List.of(text.split(SEPARATOR, 3));
    }

    /**
     * Puts a plan together from the files of some of its hosts. The actions of the other hosts are {@link
     * WithheldAction}s.
     *
     * @param files at least one file. All files must have the same {@link #computeSha256}.
     * @throws IOException if a file is corrupt
     */
    public static StoredPlan join(List<HostPlanFile> files) throws IOException {
        var sections = files.getFirst().listSections();
        var events = JournalFile.parseEvents(StoredPlanCompression.decompress(sections.getFirst()));
        if (sections.size() == 2
                || events.size() != 2
                || !(events.getFirst() instanceof RunBegan began)
                || !(events.getLast() instanceof RunPlanned planned)
                || planned.missing().isPresent()) {
            throw new IOException("the plan file on the host does not contain both a run start record and a plan");
        }
        if (sections.size() == 1) {
            return new StoredPlan(began, planned, Sha256.hashText(sections.getFirst()));
        }
        var index = decode(sections.get(1), Index.class);
        var documents = new TreeMap<String, OwnDocument>();
        for (var file : files) {
            var section = file.listSections().getLast();
            var document = decode(section, OwnDocument.class);
            if (!Sha256.hashText(section).equals(index.partSha256().get(document.host()))) {
                throw new IOException("the host's part of the plan does not match its digest");
            }
            documents.put(document.host(), document);
        }
        var parts = new ArrayList<PlanPart>();
        documents.values().forEach(document -> parts.add(document.part()));
        boolean hasKey = documents.size() >= Math.min(2, index.partSha256().size());
        if (hasKey) {
            var first = documents.firstEntry().getValue();
            var last = documents.lastEntry().getValue();
            var key = SharedKey.recover(
                    first.keyHolder(), new BigInteger(first.keyShare()),
                    last.keyHolder(), new BigInteger(last.keyShare()));
            parts.add(decode(key.decrypt(index.controllerPart()), PlanPart.class));
        }
        var sha256 = computeSharedSha256(sections);
        var absent = index.partSha256().keySet().stream()
                .filter(host -> !documents.containsKey(host))
                .toList();
        var missing = Optional.of(new MissingPlanParts(sha256, absent, !hasKey)).filter(_ -> !absent.isEmpty());
        return merge(began, planned, parts, missing, sha256);
    }

    /**
     * Returns whether a stored plan is what the hosts return for the given complete plan.
     *
     * @param hosts the hosts that store a part of the plan
     */
    public static boolean isStoredFormOf(StoredPlan stored, RunBegan began, RunPlanned planned, Set<String> hosts) {
        var missing = stored.planned().missing();
        var parts = new ArrayList<PlanPart>();
        new TreeSet<>(hosts)
                .stream()
                        .filter(host ->
                                missing.stream().noneMatch(each -> each.hosts().contains(host)))
                        .forEach(host -> parts.add(PlanPart.ofHost(began, planned, host)));
        if (missing.filter(MissingPlanParts::controller).isEmpty()) {
            parts.add(PlanPart.ofController(began, planned, hosts));
        }
        return stored.equals(new StoredPlan(began, planned, stored.sha256()))
                || stored.equals(
                        merge(PlanPart.outline(began), PlanPart.outline(planned), parts, missing, stored.sha256()));
    }

    private static StoredPlan merge(
            RunBegan began,
            RunPlanned planned,
            Collection<PlanPart> parts,
            Optional<MissingPlanParts> missing,
            String sha256) {
        return new StoredPlan(PlanPart.merge(began, parts), PlanPart.merge(planned, parts, missing), sha256);
    }

    private static String encode(Object value) {
        return StoredPlanCompression.compress(JournalCodec.encodeValue(value));
    }

    private static <T> T decode(String section, Class<T> type) throws IOException {
        return JournalCodec.decodeValue(StoredPlanCompression.decompress(section), type);
    }
}
