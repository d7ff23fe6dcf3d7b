// One DNS lookup: `CLIENT TYPE NAME` prints "CLIENT TYPE NAME: STATUS RECORD...". The name of the program selects the client:
//   glibc, musl      the resolver of the C library it is linked with; TYPE is "host", or "PTR" with an address as NAME
//   udp, edns, tcp   a single query to the engine's resolver address, never repeated, so that a lost packet shows
//   ttl              as udp, but prints the TTL of the first record instead of the records
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <resolv.h>
#include <stdio.h>
#include <string.h>
#include <sys/time.h>

#define TIMEOUT_SECONDS 5
#define EDNS_BYTES 1232

static const struct { const char *name; int code; } types[] = {
  {"A", ns_t_a}, {"AAAA", ns_t_aaaa}, {"PTR", ns_t_ptr}, {"SRV", ns_t_srv}, {"MX", ns_t_mx}, {"TXT", ns_t_txt},
};

static int is(const char *text, const char *other) { return strcmp(text, other) == 0; }

static const char *describe_error(int error) {
  if (error == 0) return "ok";
  if (error == EAI_AGAIN || error == EAI_FAIL || error == EAI_SYSTEM) return "failure";
  return "not-found";
}

static void lookup_host(const char *name) {
  struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *found = NULL;
  printf(" %s", describe_error(getaddrinfo(name, NULL, &hints, &found)));
  for (; found != NULL; found = found->ai_next) {
    char address[NI_MAXHOST];
    getnameinfo(found->ai_addr, found->ai_addrlen, address, sizeof address, NULL, 0, NI_NUMERICHOST);
    printf(" %s", address);
  }
}

static void lookup_address(const char *text) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = inet_addr(text)};
  char name[NI_MAXHOST] = "";
  int error = getnameinfo((struct sockaddr *)&address, sizeof address, name, sizeof name, NULL, 0, NI_NAMEREQD);
  printf(" %s %s", describe_error(error), name);
}

static int make_query(const char *client, const char *type, const char *name, unsigned char *query, int size) {
  int code = 0;
  for (size_t index = 0; index < sizeof types / sizeof *types; index++) {
    if (is(types[index].name, type)) code = types[index].code;
  }
  char reversed[64];
  unsigned char bytes[4];
  if (code == ns_t_ptr && inet_pton(AF_INET, name, bytes) == 1) {
    sprintf(reversed, "%d.%d.%d.%d.in-addr.arpa", bytes[3], bytes[2], bytes[1], bytes[0]);
    name = reversed;
  }
  int length = res_mkquery(ns_o_query, name, ns_c_in, code, NULL, 0, NULL, query, size);
  if (!is(client, "edns")) return length;
  const unsigned char option[] = {0, 0, ns_t_opt, EDNS_BYTES >> 8, EDNS_BYTES & 255, 0, 0, 0, 0, 0, 0};
  memcpy(query + length, option, sizeof option);
  ns_put16(1, query + 10);
  return length + sizeof option;
}

// The length of the response, or -1. `query` has two spare bytes in front for TCP's length prefix.
static int exchange(int is_tcp, unsigned char *query, int length, unsigned char *response, int size) {
  struct sockaddr_in server = {.sin_family = AF_INET, .sin_port = htons(53), .sin_addr.s_addr = inet_addr("127.0.0.11")};
  struct timeval timeout = {.tv_sec = TIMEOUT_SECONDS};
  int fd = socket(AF_INET, is_tcp ? SOCK_STREAM : SOCK_DGRAM, 0);
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  if (connect(fd, (struct sockaddr *)&server, sizeof server) < 0) return -1;
  if (!is_tcp) return send(fd, query, length, 0) < 0 ? -1 : recv(fd, response, size, 0);
  ns_put16(length, query - 2);
  if (send(fd, query - 2, length + 2, MSG_NOSIGNAL) < 0 || recv(fd, response, 2, MSG_WAITALL) < 2) return -1;
  return recv(fd, response, ns_get16(response), MSG_WAITALL);
}

static void print_record(ns_msg message, ns_rr record) {
  char text[NS_MAXDNAME] = "";
  const unsigned char *data = ns_rr_rdata(record);
  int type = ns_rr_type(record);
  if (type == ns_t_a || type == ns_t_aaaa) inet_ntop(type == ns_t_a ? AF_INET : AF_INET6, data, text, sizeof text);
  else if (type == ns_t_ptr || type == ns_t_srv) {
    dn_expand(ns_msg_base(message), ns_msg_end(message), data + (type == ns_t_srv ? 6 : 0), text, sizeof text);
  } else sprintf(text, "type-%d", type);
  printf(" %s", text);
  if (type == ns_t_srv) printf(":%d", ns_get16(data + 4));
}

static void query_server(const char *client, const char *type, const char *name) {
  static const char *statuses[16] = {"ok", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"};
  static unsigned char buffer[NS_PACKETSZ], response[NS_MAXMSG];
  unsigned char *query = buffer + 2;
  int length = make_query(client, type, name, query, sizeof buffer - 2);
  length = exchange(is(client, "tcp"), query, length, response, sizeof response);
  if (length < 0) return (void)printf(errno == ECONNREFUSED ? " port-closed" : " no-response");
  ns_msg message;
  if (ns_initparse(response, length, &message) < 0 || ns_get16(response) != ns_get16(query)) return (void)printf(" malformed");
  const HEADER *header = (const HEADER *)response;
  if (length > (is(client, "tcp") ? NS_MAXMSG : is(client, "edns") ? EDNS_BYTES : NS_PACKETSZ)) printf(" oversized");
  else if (header->tc) printf(" truncated");
  // Some resolvers skip a server that does not offer recursion.
  else if (header->rcode == ns_r_noerror && !header->ra) printf(" no-recursion");
  else printf(" %s", statuses[header->rcode] ?: "unknown-status");
  ns_rr record;
  for (int index = 0; ns_parserr(&message, ns_s_an, index, &record) == 0; index++) {
    if (is(client, "ttl")) return (void)printf(" %u", ns_rr_ttl(record));
    print_record(message, record);
  }
}

int main(int count, char **words) {
  if (count != 3) return 2;
  // One write, so that the lines of parallel lookups do not mix.
  static char line[4096];
  setvbuf(stdout, line, _IOFBF, sizeof line);
  const char *client = words[0], *type = words[1], *name = words[2];
  printf("%s %s %s:", client, type, name);
  if (!is(client, "glibc") && !is(client, "musl")) query_server(client, type, name);
  else if (is(type, "PTR")) lookup_address(name);
  else lookup_host(name);
  printf("\n");
  return 0;
}
