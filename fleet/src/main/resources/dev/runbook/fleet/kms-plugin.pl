# A KMS plugin (v1 and v2) for tests. It protects nothing, and needs only the package perl-base.
# Usage: perl kms-plugin.pl KEYS SOCKET
# KEYS is a file with one key ID in each line, of which the last is the current one. It is read for every request.
# A SOCKET that starts with @ is abstract.
use strict;
use warnings;
use IO::Socket::UNIX;

my ($key_file, $socket) = @ARGV;

sub varint { my $n = shift; $n < 128 ? chr $n : chr($n & 127 | 128) . varint($n >> 7) }

# Encodes and decodes protobuf messages whose fields are all length-delimited.
sub field { my ($number, $value) = @_; chr($number << 3 | 2) . varint(length $value) . $value }

sub decode {
    my ($bytes, %fields) = @_;
    while ($bytes =~ s/\A(.)([\x80-\xff]*[\x00-\x7f])//s) {
        my ($number, $length) = (ord($1) >> 3, 0);
        $length = $length << 7 | $_ & 127 for reverse unpack 'C*', $2;
        $fields{$number} = substr $bytes, 0, $length, '';
    }
    return %fields;
}

sub apply_key { my ($id, $text) = @_; $text ^ substr $id x length $text, 0, length $text }

# The fields of a request identify its method, so the plugin needs no decoder for HTTP/2 headers.
sub answer {
    my %request = decode(shift);
    open my $file, '<', $key_file or die "cannot read $key_file\n";
    chomp(my @ids = <$file>);
    my $decrypt = sub {
        my ($id, $text) = @_;
        grep { $_ eq $id } @ids or die "key $id does not exist\n";
        return field(1, apply_key($id, $text));
    };
    return field(1, 'v2') . field(2, 'ok') . field(3, $ids[-1]) unless %request;
    if ($request{1} eq 'v1beta1') {
        return field(1, 'v1beta1') . field(2, 'fleet') . field(3, '1') unless defined $request{2};
        return $decrypt->($1, $2) if $request{2} =~ /\Afleet:(.*?):(.*)\z/s;
        return field(1, "fleet:$ids[-1]:" . apply_key($ids[-1], $request{2}));
    }
    my $annotation = field(1, 'kms.fleet.example') . field(2, 'required');
    return field(1, apply_key($ids[-1], $request{1})) . field(2, $ids[-1]) . field(3, $annotation) unless $request{3};
    ($request{4} // '') eq $annotation or die "the annotation is missing\n";
    return $decrypt->($request{3}, $request{1});
}

# HTTP/2 (RFC 9113), with headers as plain literals (RFC 7541, section 6.2.2).
use constant {DATA_FRAME => 0, HEADERS => 1, SETTINGS => 4, PING => 6, WINDOW_UPDATE => 8};
use constant {ACK => 1, END_STREAM => 1, END_HEADERS => 4};

sub frame {
    my ($type, $flags, $stream, $payload) = @_;
    return pack('NCN', length($payload) << 8 | $type, $flags, $stream) . $payload;
}

sub headers { pack '(x C/a C/a)' . @_ / 2, @_ }

sub respond {
    my ($stream, $request) = @_;
    my @head = (':status', 200, 'content-type', 'application/grpc');
    my $message = eval { answer(substr $request, 5) };
    if (!defined $message) {
        chomp $@;
        return frame(HEADERS, END_HEADERS | END_STREAM, $stream, headers(@head, 'grpc-status', 5, 'grpc-message', $@));
    }
    return frame(HEADERS, END_HEADERS, $stream, headers(@head))
        . frame(DATA_FRAME, 0, $stream, pack 'x N/a', $message)
        . frame(HEADERS, END_HEADERS | END_STREAM, $stream, headers('grpc-status', 0));
}

sub serve {
    my ($client, %requests) = @_;
    read($client, my $preface, 24);
    print $client frame(SETTINGS, 0, 0, '');
    while (read($client, my $header, 9)) {
        my ($length_and_type, $flags, $stream) = unpack 'NCN', $header;
        my ($length, $type) = ($length_and_type >> 8, $length_and_type & 255);
        read($client, my $payload, $length);
        if (($type == SETTINGS || $type == PING) && !($flags & ACK)) {
            print $client frame($type, ACK, 0, $type == PING ? $payload : '');
        } elsif ($type == DATA_FRAME) {
            $requests{$stream} .= $payload;
            print $client frame(WINDOW_UPDATE, 0, 0, pack 'N', $length) if $length;
            print $client respond($stream, delete $requests{$stream}) if $flags & END_STREAM;
        }
    }
}

$SIG{CHLD} = 'IGNORE';
# As process 1 of a container, the plugin would ignore the signal.
$SIG{TERM} = sub { exit };
unlink $socket;
my $server = IO::Socket::UNIX->new(Local => $socket =~ s/^@/\0/r, Listen => 16) or die "cannot listen at $socket: $!\n";
while (1) {
    my $client = $server->accept or next;
    next if fork;
    close $server;
    serve($client);
    exit;
}
