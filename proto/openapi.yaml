# Java-based generators reject a file with more than 50 YAML aliases, so share parts with $ref.
openapi: 3.1.0
info:
  title: mokv
  version: "1"
  description: >-
    mokv's key-value API over HTTP/1.1 and HTTP/2, on any node's RPC port. Generated clients should use the operations
    tagged `keys`: each has one response type, and takes the key in the query, where libraries do not normalize it.
servers:
  - url: https://127.0.0.1:8400
security:
  - token: []
  - certificate: []
paths:
  /v1/keys/{key}:
    parameters:
      - name: key
        in: path
        required: true
        description: The key or prefix, as percent-encoded UTF-8. Slashes do not need to be encoded.
        schema: { type: string }
    get:
      operationId: read
      summary: Reads a key, lists a prefix, or watches for changes
      description: The response type depends on the query. In a generated client, use getValue, listKeys and watchKeys.
      parameters: &readParameters
        - $ref: "#/components/parameters/RevParameter"
        - $ref: "#/components/parameters/StaleParameter"
        - name: prefix
          in: query
          description: Treats `key` as a prefix, and lists or watches all matching keys.
          schema: { type: boolean }
        - $ref: "#/components/parameters/LimitParameter"
        - $ref: "#/components/parameters/PageParameter"
        - $ref: "#/components/parameters/KeysOnlyParameter"
        - name: watch
          in: query
          description: Sends changes as server-sent events.
          schema: { type: boolean }
        - $ref: "#/components/parameters/AfterParameter"
        - $ref: "#/components/parameters/OnceParameter"
        - $ref: "#/components/parameters/LastEventIdParameter"
        - $ref: "#/components/parameters/IfMatchParameter"
        - $ref: "#/components/parameters/IfNoneMatchParameter"
      responses:
        "200":
          description: The key's value, a page of keys (with `prefix`), or an event stream (with `watch`).
          headers: &readHeaders
            ETag: &etag
              description: The revision at which the key was last modified, in quotes.
              schema: { type: string }
            Mokv-Revision: &revision
              description: The store revision. Pass it as `after` to watch for all later changes.
              schema: { type: integer, format: int64 }
            Mokv-TTL-Ms:
              description: The remaining TTL in milliseconds. Omitted if the key does not expire.
              schema: { type: integer, format: int64 }
            Mokv-Restricted: &restricted
              description: Set on a list or watch if you may read only part of the prefix, so keys may be missing.
              schema: { type: boolean }
          content:
            application/octet-stream: &value
              schema: { type: string, format: binary }
            application/json: &pageJson
              schema: { $ref: "#/components/schemas/Page" }
            text/event-stream: &events
              schema:
                type: string
                description: >-
                  The data of an unnamed event is a Change, and the data of an `error` event is a Failure. With
                  `Accept: text/event-stream` and `Cache-Control: no-cache`, `progress` events carry a Progress, and an
                  `error` event replaces the statuses 429 and 503. With only the first header, `progress` events have
                  empty data, and a `once` watch is not affected.
        "304": { $ref: "#/components/responses/NotModifiedResponse" }
        "404": { $ref: "#/components/responses/NotFoundResponse" }
        "410": { $ref: "#/components/responses/CompactedResponse" }
        "412": { $ref: "#/components/responses/ConditionFailedResponse" }
        default: { $ref: "#/components/responses/FailureResponse" }
    head:
      operationId: inspect
      summary: Returns the same headers as GET, without the body
      parameters: *readParameters
      responses: &headResponses
        "200":
          description: The key exists.
          headers: *readHeaders
        "304": { $ref: "#/components/responses/NotModifiedResponse" }
        "404":
          description: The key does not exist.
          headers: &storeHeaders
            Mokv-Revision: *revision
        default:
          description: The same status codes as GET.
    put:
      operationId: write
      summary: Sets a key
      parameters:
        - $ref: "#/components/parameters/TtlParameter"
        - $ref: "#/components/parameters/KeepTtlParameter"
        - $ref: "#/components/parameters/NoteParameter"
        - $ref: "#/components/parameters/IdempotencyKeyParameter"
        - $ref: "#/components/parameters/IfMatchParameter"
        - $ref: "#/components/parameters/IfNoneMatchParameter"
      requestBody: &valueBody
        description: The value. Its Content-Type is ignored, except that multipart/form-data is rejected.
        content:
          application/octet-stream: *value
      responses: &putResponses
        "201":
          description: The key was created.
          headers: &writeHeaders
            ETag: *etag
            Mokv-Revision: *revision
        "204":
          description: The value was replaced.
          headers: *writeHeaders
        "411":
          description: The request has neither a body nor a Content-Length, and would erase a value.
          content: &failure
            application/json:
              schema: { $ref: "#/components/schemas/Failure" }
        "412": { $ref: "#/components/responses/ConditionFailedResponse" }
        "413":
          description: The value is larger than 1.5 MiB.
          content: *failure
        "415":
          description: The request has a Content-Encoding or is multipart/form-data.
          content: *failure
        "422": { $ref: "#/components/responses/ReusedIdResponse" }
        "504": { $ref: "#/components/responses/OutcomeUnknownResponse" }
        "507":
          description: The store is full.
          content: *failure
        default: { $ref: "#/components/responses/FailureResponse" }
    delete:
      operationId: delete
      summary: Deletes a key
      parameters:
        - $ref: "#/components/parameters/NoteParameter"
        - $ref: "#/components/parameters/IdempotencyKeyParameter"
        - $ref: "#/components/parameters/IfMatchParameter"
        - $ref: "#/components/parameters/IfNoneMatchParameter"
      responses: &deleteResponses
        "204":
          description: The key was deleted.
          headers: *storeHeaders
        "404": { $ref: "#/components/responses/NotFoundResponse" }
        "412": { $ref: "#/components/responses/ConditionFailedResponse" }
        "422": { $ref: "#/components/responses/ReusedIdResponse" }
        "504": { $ref: "#/components/responses/OutcomeUnknownResponse" }
        default: { $ref: "#/components/responses/FailureResponse" }
  /v1/value:
    get:
      operationId: getValue
      tags: [keys]
      summary: Reads the value of a key
      parameters: &getParameters
        - $ref: "#/components/parameters/KeyParameter"
        - $ref: "#/components/parameters/RevParameter"
        - $ref: "#/components/parameters/StaleParameter"
        - $ref: "#/components/parameters/IfMatchParameter"
        - $ref: "#/components/parameters/IfNoneMatchParameter"
      responses:
        "200":
          description: The value.
          headers: *readHeaders
          content:
            application/octet-stream: *value
        "304": { $ref: "#/components/responses/NotModifiedResponse" }
        "404": { $ref: "#/components/responses/NotFoundResponse" }
        "410": { $ref: "#/components/responses/CompactedResponse" }
        "412": { $ref: "#/components/responses/ConditionFailedResponse" }
        default: { $ref: "#/components/responses/FailureResponse" }
    head:
      operationId: headValue
      tags: [keys]
      summary: Reads the revision and TTL of a key, without its value
      parameters: *getParameters
      responses: *headResponses
    put:
      operationId: putValue
      tags: [keys]
      summary: Sets a key
      parameters:
        - $ref: "#/components/parameters/KeyParameter"
        - $ref: "#/components/parameters/TtlParameter"
        - $ref: "#/components/parameters/KeepTtlParameter"
        - $ref: "#/components/parameters/NoteParameter"
        - $ref: "#/components/parameters/IdempotencyKeyParameter"
        - $ref: "#/components/parameters/IfMatchParameter"
        - $ref: "#/components/parameters/IfNoneMatchParameter"
      requestBody: *valueBody
      responses: *putResponses
    delete:
      operationId: deleteValue
      tags: [keys]
      summary: Deletes a key
      parameters:
        - $ref: "#/components/parameters/KeyParameter"
        - $ref: "#/components/parameters/NoteParameter"
        - $ref: "#/components/parameters/IdempotencyKeyParameter"
        - $ref: "#/components/parameters/IfMatchParameter"
        - $ref: "#/components/parameters/IfNoneMatchParameter"
      responses: *deleteResponses
  /v1/list:
    get:
      operationId: listKeys
      tags: [keys]
      summary: Lists the keys with a prefix
      parameters:
        - name: prefix
          in: query
          description: If omitted, all keys are listed.
          schema: { type: string }
        - $ref: "#/components/parameters/LimitParameter"
        - $ref: "#/components/parameters/PageParameter"
        - $ref: "#/components/parameters/KeysOnlyParameter"
        - $ref: "#/components/parameters/RevParameter"
        - $ref: "#/components/parameters/StaleParameter"
      responses:
        "200":
          description: One page of keys.
          headers:
            Mokv-Revision: *revision
            Mokv-Restricted: *restricted
          content:
            application/json: *pageJson
        "410": { $ref: "#/components/responses/CompactedResponse" }
        default: { $ref: "#/components/responses/FailureResponse" }
  /v1/watch:
    get:
      operationId: watchKeys
      tags: [keys]
      summary: Streams changes to a key or prefix
      description: Most generated clients buffer the whole response, so they must set `once` to end the stream.
      parameters:
        - $ref: "#/components/parameters/KeyParameter"
        - name: prefix
          in: query
          description: Treats `key` as a prefix, and watches all matching keys.
          schema: { type: boolean }
        - $ref: "#/components/parameters/AfterParameter"
        - $ref: "#/components/parameters/OnceParameter"
        - $ref: "#/components/parameters/KeysOnlyParameter"
        - $ref: "#/components/parameters/LastEventIdParameter"
      responses:
        "200":
          description: Server-sent events.
          headers:
            Mokv-Restricted: *restricted
          content:
            text/event-stream: *events
        "410": { $ref: "#/components/responses/CompactedResponse" }
        default: { $ref: "#/components/responses/FailureResponse" }
components:
  securitySchemes:
    token: { type: http, scheme: bearer }
    certificate: { type: mutualTLS }
  parameters:
    RevParameter:
      name: rev
      in: query
      description: Reads the key or the list as it was at this revision.
      schema: { type: integer, format: int64, minimum: 1 }
    StaleParameter:
      name: stale
      in: query
      description: Reads the node's local state, which may be stale. Works without a leader.
      schema: { type: boolean }
    LimitParameter:
      name: limit
      in: query
      description: The maximum number of keys per page. Defaults to 1,000.
      schema: { type: integer, minimum: 1 }
    PageParameter:
      name: page
      in: query
      description: The pagination token from the previous page's `next` field.
      schema: { type: string }
    KeysOnlyParameter:
      name: keys_only
      in: query
      description: Omits values from list and watch results.
      schema: { type: boolean }
    AfterParameter:
      name: after
      in: query
      description: Starts the watch after this revision or event ID.
      schema: { type: string }
    OnceParameter:
      name: once
      in: query
      description: Closes the watch after the first revision with matching changes.
      schema: { type: boolean }
    LastEventIdParameter:
      name: Last-Event-ID
      in: header
      description: Resumes the watch after this event ID. Overrides `after`.
      schema: { type: string }
    IfMatchParameter:
      name: If-Match
      in: header
      description: The key must have one of these ETags. With `*` it must exist.
      schema: { type: string }
    IfNoneMatchParameter:
      name: If-None-Match
      in: header
      description: The key must have none of these ETags. With `*` it must not exist.
      schema: { type: string }
    TtlParameter:
      name: ttl
      in: query
      description: The key expires after this time, such as 30s or 7d.
      schema: { type: string, pattern: '^\d+(\.\d+)?(ms|s|m|h|d)$' }
    KeepTtlParameter:
      name: keep_ttl
      in: query
      description: Keeps the current expiry time of the key.
      schema: { type: boolean }
    NoteParameter:
      name: note
      in: query
      description: The reason for the change, recorded in the key's history. At most 256 bytes.
      schema: { type: string }
    IdempotencyKeyParameter:
      name: Idempotency-Key
      in: header
      description: A unique key of up to 64 bytes. A retried write is applied only once.
      schema: { type: string }
    KeyParameter:
      name: key
      in: query
      required: true
      schema: { type: string }
  responses:
    NotModifiedResponse:
      description: The key's current ETag matches If-None-Match.
      headers: *readHeaders
    NotFoundResponse:
      description: The key does not exist.
      headers: *storeHeaders
      content: *failure
    CompactedResponse:
      description: The revision has been compacted.
      headers: *storeHeaders
      content: *failure
    ConditionFailedResponse:
      description: A precondition failed. Nothing was written.
      headers: *storeHeaders
      content: *failure
    FailureResponse:
      description: >-
        400: invalid request. 401: missing or invalid credentials. 403: permission denied.
        429: limit exceeded. 503: temporarily unavailable. Nothing was written in these cases.
        500: internal error (a bug in mokv).
      content: *failure
    ReusedIdResponse:
      description: The Idempotency-Key was used for another write, or before a restore.
      content: *failure
    OutcomeUnknownResponse:
      description: The write may have been applied. Retry it only with the same Idempotency-Key.
      content: *failure
  schemas:
    Item:
      type: object
      required: [key, rev]
      properties:
        key: { type: string }
        key_b64:
          {
            type: string,
            description: The Base64-encoded key. Set only if the key is not valid UTF-8.,
          }
        value: { type: string }
        value_b64:
          {
            type: string,
            description: The Base64-encoded value. Replaces `value` if it is not valid UTF-8.,
          }
        value_type:
          {
            type: string,
            enum: [string, literal, binary, list, map],
            description: Recorded by `mokv apply` if the value alone would be misread.,
          }
        rev: { type: integer, format: int64, description: The revision of the last change. }
        create_rev: { type: integer, format: int64 }
        version: { type: integer, format: int64 }
        expires_at_ms: { type: integer, format: int64 }
        ttl_ms: { type: integer, format: int64 }
        lease_id: { type: string }
        user: { type: string, description: The user who made the last change. }
        time_ms: { type: integer, format: int64 }
        note: { type: string }
    Page:
      type: object
      required: [rev, items, next]
      properties:
        rev:
          {
            type: integer,
            format: int64,
            description: The store revision that was read. All pages share it.,
          }
        items:
          type: array
          items: { $ref: "#/components/schemas/Item" }
        restricted: { type: boolean, description: Set if you may read only part of the prefix. }
        next:
          {
            type: [string, "null"],
            description: The token for the next page. Null on the last page.,
          }
    Change:
      allOf:
        - $ref: "#/components/schemas/Item"
        - type: object
          required: [type]
          properties:
            type: { type: string, enum: [set, delete] }
            expired: { type: boolean }
    Progress:
      type: object
      required: [id]
      properties:
        id: { type: string, description: The watch has sent every change up to this event ID. }
        restricted: { type: boolean, description: Set if you may read only part of the prefix. }
    Failure:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [code, message]
          properties:
            code: { type: string, examples: [NOT_FOUND] }
            message: { type: string }
            hint: { type: string }
