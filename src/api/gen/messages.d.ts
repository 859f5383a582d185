// Generated from proto/ by `npm run gen`. Do not edit.
import * as $protobuf from "protobufjs";

/** Namespace api. */
export namespace api {

    /** Consistency enum. */
    enum Consistency {

        /** CONSISTENCY_LINEARIZABLE value */
        CONSISTENCY_LINEARIZABLE = 0,

        /** CONSISTENCY_STALE value */
        CONSISTENCY_STALE = 1
    }

    /** Properties of a RequestId. */
    interface IRequestId {

        /** RequestId client */
        client?: (string|null);

        /** RequestId sequence */
        sequence?: (number|null);

        /** RequestId firstOpen */
        firstOpen?: (number|null);
    }

    /** Represents a RequestId. */
    class RequestId {

        /**
         * Constructs a new RequestId.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IRequestId);

        /** RequestId client. */
        client: string;

        /** RequestId sequence. */
        sequence: number;

        /** RequestId firstOpen. */
        firstOpen: number;

        /**
         * Creates a new RequestId instance using the specified properties.
         * @param [properties] Properties to set
         * @returns RequestId instance
         */
        static create(properties?: api.IRequestId): api.RequestId;

        /**
         * Encodes the specified RequestId message. Does not implicitly {@link api.RequestId.verify|verify} messages.
         * @param message RequestId message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IRequestId, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a RequestId message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns RequestId
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.RequestId;
    }

    /** Properties of a Condition. */
    interface ICondition {

        /** Condition absent */
        absent?: (boolean|null);

        /** Condition revision */
        revision?: (number|null);

        /** Condition value */
        value?: (Uint8Array|null);

        /** Condition exists */
        exists?: (boolean|null);

        /** Condition empty */
        empty?: (boolean|null);

        /** Condition kind */
        kind?: ("absent"|"revision"|"value"|"exists"|"empty");
    }

    /** Represents a Condition. */
    class Condition {

        /**
         * Constructs a new Condition.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.ICondition);

        /** Condition absent. */
        absent?: (boolean|null);

        /** Condition revision. */
        revision?: (number|null);

        /** Condition value. */
        value?: (Uint8Array|null);

        /** Condition exists. */
        exists?: (boolean|null);

        /** Condition empty. */
        empty?: (boolean|null);

        /** Condition kind. */
        kind?: ("absent"|"revision"|"value"|"exists"|"empty");

        /**
         * Creates a new Condition instance using the specified properties.
         * @param [properties] Properties to set
         * @returns Condition instance
         */
        static create(properties?: api.ICondition): api.Condition;

        /**
         * Encodes the specified Condition message. Does not implicitly {@link api.Condition.verify|verify} messages.
         * @param message Condition message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.ICondition, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a Condition message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns Condition
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.Condition;
    }

    /** Properties of an Author. */
    interface IAuthor {

        /** Author user */
        user?: (string|null);

        /** Author timeMs */
        timeMs?: (number|null);

        /** Author note */
        note?: (string|null);

        /** Author changeset */
        changeset?: (string|null);
    }

    /** Represents an Author. */
    class Author {

        /**
         * Constructs a new Author.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IAuthor);

        /** Author user. */
        user: string;

        /** Author timeMs. */
        timeMs: number;

        /** Author note. */
        note: string;

        /** Author changeset. */
        changeset: string;

        /**
         * Creates a new Author instance using the specified properties.
         * @param [properties] Properties to set
         * @returns Author instance
         */
        static create(properties?: api.IAuthor): api.Author;

        /**
         * Encodes the specified Author message. Does not implicitly {@link api.Author.verify|verify} messages.
         * @param message Author message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IAuthor, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an Author message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns Author
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.Author;
    }

    /** ValueType enum. */
    enum ValueType {

        /** VALUE_TYPE_NONE value */
        VALUE_TYPE_NONE = 0,

        /** VALUE_TYPE_STRING value */
        VALUE_TYPE_STRING = 1,

        /** VALUE_TYPE_LITERAL value */
        VALUE_TYPE_LITERAL = 2,

        /** VALUE_TYPE_BINARY value */
        VALUE_TYPE_BINARY = 3,

        /** VALUE_TYPE_LIST value */
        VALUE_TYPE_LIST = 4,

        /** VALUE_TYPE_MAP value */
        VALUE_TYPE_MAP = 5
    }

    /** Properties of an Item. */
    interface IItem {

        /** Item key */
        key?: (string|null);

        /** Item value */
        value?: (Uint8Array|null);

        /** Item createRevision */
        createRevision?: (number|null);

        /** Item modRevision */
        modRevision?: (number|null);

        /** Item version */
        version?: (number|null);

        /** Item expiresAtMs */
        expiresAtMs?: (number|null);

        /** Item leaseId */
        leaseId?: (number|null);

        /** Item rawKey */
        rawKey?: (Uint8Array|null);

        /** Item remainingMs */
        remainingMs?: (number|null);

        /** Item valueBytes */
        valueBytes?: (number|null);

        /** Item author */
        author?: (api.IAuthor|null);

        /** Item valueType */
        valueType?: (api.ValueType|null);
    }

    /** Represents an Item. */
    class Item {

        /**
         * Constructs a new Item.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IItem);

        /** Item key. */
        key: string;

        /** Item value. */
        value: Uint8Array;

        /** Item createRevision. */
        createRevision: number;

        /** Item modRevision. */
        modRevision: number;

        /** Item version. */
        version: number;

        /** Item expiresAtMs. */
        expiresAtMs?: (number|null);

        /** Item leaseId. */
        leaseId: number;

        /** Item rawKey. */
        rawKey?: (Uint8Array|null);

        /** Item remainingMs. */
        remainingMs?: (number|null);

        /** Item valueBytes. */
        valueBytes?: (number|null);

        /** Item author. */
        author?: (api.IAuthor|null);

        /** Item valueType. */
        valueType: api.ValueType;

        /**
         * Creates a new Item instance using the specified properties.
         * @param [properties] Properties to set
         * @returns Item instance
         */
        static create(properties?: api.IItem): api.Item;

        /**
         * Encodes the specified Item message. Does not implicitly {@link api.Item.verify|verify} messages.
         * @param message Item message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IItem, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an Item message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns Item
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.Item;
    }

    /** Properties of a GetRequest. */
    interface IGetRequest {

        /** GetRequest key */
        key?: (string|null);

        /** GetRequest consistency */
        consistency?: (api.Consistency|null);

        /** GetRequest maxLagMs */
        maxLagMs?: (number|null);

        /** GetRequest revision */
        revision?: (number|null);

        /** GetRequest kept */
        kept?: (boolean|null);
    }

    /** Represents a GetRequest. */
    class GetRequest {

        /**
         * Constructs a new GetRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IGetRequest);

        /** GetRequest key. */
        key: string;

        /** GetRequest consistency. */
        consistency: api.Consistency;

        /** GetRequest maxLagMs. */
        maxLagMs: number;

        /** GetRequest revision. */
        revision: number;

        /** GetRequest kept. */
        kept: boolean;

        /**
         * Creates a new GetRequest instance using the specified properties.
         * @param [properties] Properties to set
         * @returns GetRequest instance
         */
        static create(properties?: api.IGetRequest): api.GetRequest;

        /**
         * Encodes the specified GetRequest message. Does not implicitly {@link api.GetRequest.verify|verify} messages.
         * @param message GetRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IGetRequest, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a GetRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns GetRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.GetRequest;
    }

    /** Properties of a ListRequest. */
    interface IListRequest {

        /** ListRequest consistency */
        consistency?: (api.Consistency|null);

        /** ListRequest maxLagMs */
        maxLagMs?: (number|null);
    }

    /** Represents a ListRequest. */
    class ListRequest {

        /**
         * Constructs a new ListRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IListRequest);

        /** ListRequest consistency. */
        consistency: api.Consistency;

        /** ListRequest maxLagMs. */
        maxLagMs: number;

        /**
         * Creates a new ListRequest instance using the specified properties.
         * @param [properties] Properties to set
         * @returns ListRequest instance
         */
        static create(properties?: api.IListRequest): api.ListRequest;

        /**
         * Encodes the specified ListRequest message. Does not implicitly {@link api.ListRequest.verify|verify} messages.
         * @param message ListRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IListRequest, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ListRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns ListRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.ListRequest;
    }

    /** Properties of a GetResponse. */
    interface IGetResponse {

        /** GetResponse key */
        key?: (string|null);

        /** GetResponse value */
        value?: (Uint8Array|null);

        /** GetResponse createRevision */
        createRevision?: (number|null);

        /** GetResponse modRevision */
        modRevision?: (number|null);

        /** GetResponse version */
        version?: (number|null);

        /** GetResponse expiresAtMs */
        expiresAtMs?: (number|null);

        /** GetResponse leaseId */
        leaseId?: (number|null);

        /** GetResponse remainingMs */
        remainingMs?: (number|null);

        /** GetResponse author */
        author?: (api.IAuthor|null);

        /** GetResponse valueType */
        valueType?: (api.ValueType|null);

        /** GetResponse ageMs */
        ageMs?: (number|null);

        /** GetResponse revision */
        revision?: (number|null);
    }

    /** Represents a GetResponse. */
    class GetResponse {

        /**
         * Constructs a new GetResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IGetResponse);

        /** GetResponse key. */
        key: string;

        /** GetResponse value. */
        value: Uint8Array;

        /** GetResponse createRevision. */
        createRevision: number;

        /** GetResponse modRevision. */
        modRevision: number;

        /** GetResponse version. */
        version: number;

        /** GetResponse expiresAtMs. */
        expiresAtMs?: (number|null);

        /** GetResponse leaseId. */
        leaseId: number;

        /** GetResponse remainingMs. */
        remainingMs?: (number|null);

        /** GetResponse author. */
        author?: (api.IAuthor|null);

        /** GetResponse valueType. */
        valueType: api.ValueType;

        /** GetResponse ageMs. */
        ageMs?: (number|null);

        /** GetResponse revision. */
        revision: number;

        /**
         * Creates a new GetResponse instance using the specified properties.
         * @param [properties] Properties to set
         * @returns GetResponse instance
         */
        static create(properties?: api.IGetResponse): api.GetResponse;

        /**
         * Encodes the specified GetResponse message. Does not implicitly {@link api.GetResponse.verify|verify} messages.
         * @param message GetResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IGetResponse, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a GetResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns GetResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.GetResponse;
    }

    /** Properties of a SetRequest. */
    interface ISetRequest {

        /** SetRequest key */
        key?: (string|null);

        /** SetRequest value */
        value?: (Uint8Array|null);

        /** SetRequest condition */
        condition?: (api.ICondition|null);

        /** SetRequest ttlMs */
        ttlMs?: (number|null);

        /** SetRequest keepTtl */
        keepTtl?: (boolean|null);

        /** SetRequest leaseId */
        leaseId?: (number|null);

        /** SetRequest returnPrevious */
        returnPrevious?: (boolean|null);

        /** SetRequest requestId */
        requestId?: (api.IRequestId|null);

        /** SetRequest note */
        note?: (string|null);

        /** SetRequest changeset */
        changeset?: (string|null);

        /** SetRequest valueType */
        valueType?: (api.ValueType|null);
    }

    /** Represents a SetRequest. */
    class SetRequest {

        /**
         * Constructs a new SetRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.ISetRequest);

        /** SetRequest key. */
        key: string;

        /** SetRequest value. */
        value: Uint8Array;

        /** SetRequest condition. */
        condition?: (api.ICondition|null);

        /** SetRequest ttlMs. */
        ttlMs: number;

        /** SetRequest keepTtl. */
        keepTtl: boolean;

        /** SetRequest leaseId. */
        leaseId: number;

        /** SetRequest returnPrevious. */
        returnPrevious: boolean;

        /** SetRequest requestId. */
        requestId?: (api.IRequestId|null);

        /** SetRequest note. */
        note: string;

        /** SetRequest changeset. */
        changeset: string;

        /** SetRequest valueType. */
        valueType: api.ValueType;

        /**
         * Creates a new SetRequest instance using the specified properties.
         * @param [properties] Properties to set
         * @returns SetRequest instance
         */
        static create(properties?: api.ISetRequest): api.SetRequest;

        /**
         * Encodes the specified SetRequest message. Does not implicitly {@link api.SetRequest.verify|verify} messages.
         * @param message SetRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.ISetRequest, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a SetRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns SetRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.SetRequest;
    }

    /** Properties of a SetResponse. */
    interface ISetResponse {

        /** SetResponse ok */
        ok?: (boolean|null);

        /** SetResponse revision */
        revision?: (number|null);

        /** SetResponse created */
        created?: (boolean|null);

        /** SetResponse previous */
        previous?: (api.IItem|null);

        /** SetResponse counter */
        counter?: (string|null);
    }

    /** Represents a SetResponse. */
    class SetResponse {

        /**
         * Constructs a new SetResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.ISetResponse);

        /** SetResponse ok. */
        ok: boolean;

        /** SetResponse revision. */
        revision: number;

        /** SetResponse created. */
        created: boolean;

        /** SetResponse previous. */
        previous?: (api.IItem|null);

        /** SetResponse counter. */
        counter: string;

        /**
         * Creates a new SetResponse instance using the specified properties.
         * @param [properties] Properties to set
         * @returns SetResponse instance
         */
        static create(properties?: api.ISetResponse): api.SetResponse;

        /**
         * Encodes the specified SetResponse message. Does not implicitly {@link api.SetResponse.verify|verify} messages.
         * @param message SetResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.ISetResponse, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a SetResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns SetResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.SetResponse;
    }

    /** Properties of a DeleteRequest. */
    interface IDeleteRequest {

        /** DeleteRequest key */
        key?: (string|null);

        /** DeleteRequest condition */
        condition?: (api.ICondition|null);

        /** DeleteRequest returnPrevious */
        returnPrevious?: (boolean|null);

        /** DeleteRequest requestId */
        requestId?: (api.IRequestId|null);

        /** DeleteRequest note */
        note?: (string|null);

        /** DeleteRequest changeset */
        changeset?: (string|null);
    }

    /** Represents a DeleteRequest. */
    class DeleteRequest {

        /**
         * Constructs a new DeleteRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IDeleteRequest);

        /** DeleteRequest key. */
        key: string;

        /** DeleteRequest condition. */
        condition?: (api.ICondition|null);

        /** DeleteRequest returnPrevious. */
        returnPrevious: boolean;

        /** DeleteRequest requestId. */
        requestId?: (api.IRequestId|null);

        /** DeleteRequest note. */
        note: string;

        /** DeleteRequest changeset. */
        changeset: string;

        /**
         * Creates a new DeleteRequest instance using the specified properties.
         * @param [properties] Properties to set
         * @returns DeleteRequest instance
         */
        static create(properties?: api.IDeleteRequest): api.DeleteRequest;

        /**
         * Encodes the specified DeleteRequest message. Does not implicitly {@link api.DeleteRequest.verify|verify} messages.
         * @param message DeleteRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IDeleteRequest, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DeleteRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns DeleteRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.DeleteRequest;
    }

    /** Properties of a DeleteResponse. */
    interface IDeleteResponse {

        /** DeleteResponse ok */
        ok?: (boolean|null);

        /** DeleteResponse revision */
        revision?: (number|null);

        /** DeleteResponse deleted */
        deleted?: (boolean|null);

        /** DeleteResponse previous */
        previous?: (api.IItem|null);
    }

    /** Represents a DeleteResponse. */
    class DeleteResponse {

        /**
         * Constructs a new DeleteResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IDeleteResponse);

        /** DeleteResponse ok. */
        ok: boolean;

        /** DeleteResponse revision. */
        revision: number;

        /** DeleteResponse deleted. */
        deleted: boolean;

        /** DeleteResponse previous. */
        previous?: (api.IItem|null);

        /**
         * Creates a new DeleteResponse instance using the specified properties.
         * @param [properties] Properties to set
         * @returns DeleteResponse instance
         */
        static create(properties?: api.IDeleteResponse): api.DeleteResponse;

        /**
         * Encodes the specified DeleteResponse message. Does not implicitly {@link api.DeleteResponse.verify|verify} messages.
         * @param message DeleteResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IDeleteResponse, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DeleteResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns DeleteResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.DeleteResponse;
    }

    /** Properties of a Server. */
    interface IServer {

        /** Server id */
        id?: (string|null);

        /** Server rpcAddr */
        rpcAddr?: (string|null);

        /** Server isLeader */
        isLeader?: (boolean|null);
    }

    /** Represents a Server. */
    class Server {

        /**
         * Constructs a new Server.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IServer);

        /** Server id. */
        id: string;

        /** Server rpcAddr. */
        rpcAddr: string;

        /** Server isLeader. */
        isLeader: boolean;

        /**
         * Creates a new Server instance using the specified properties.
         * @param [properties] Properties to set
         * @returns Server instance
         */
        static create(properties?: api.IServer): api.Server;

        /**
         * Encodes the specified Server message. Does not implicitly {@link api.Server.verify|verify} messages.
         * @param message Server message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IServer, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a Server message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns Server
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.Server;
    }

    /** Properties of a GetServersResponse. */
    interface IGetServersResponse {

        /** GetServersResponse servers */
        servers?: (api.IServer[]|null);

        /** GetServersResponse clusterId */
        clusterId?: (string|null);
    }

    /** Represents a GetServersResponse. */
    class GetServersResponse {

        /**
         * Constructs a new GetServersResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: api.IGetServersResponse);

        /** GetServersResponse servers. */
        servers: api.IServer[];

        /** GetServersResponse clusterId. */
        clusterId: string;

        /**
         * Creates a new GetServersResponse instance using the specified properties.
         * @param [properties] Properties to set
         * @returns GetServersResponse instance
         */
        static create(properties?: api.IGetServersResponse): api.GetServersResponse;

        /**
         * Encodes the specified GetServersResponse message. Does not implicitly {@link api.GetServersResponse.verify|verify} messages.
         * @param message GetServersResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: api.IGetServersResponse, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a GetServersResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns GetServersResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): api.GetServersResponse;
    }
}

/** Namespace mokv. */
export namespace mokv {

    /** Namespace v1. */
    namespace v1 {

        /** Properties of a KeyRange. */
        interface IKeyRange {

            /** KeyRange prefix */
            prefix?: (string|null);

            /** KeyRange start */
            start?: (string|null);

            /** KeyRange end */
            end?: (string|null);
        }

        /** Represents a KeyRange. */
        class KeyRange {

            /**
             * Constructs a new KeyRange.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeyRange);

            /** KeyRange prefix. */
            prefix: string;

            /** KeyRange start. */
            start: string;

            /** KeyRange end. */
            end: string;

            /**
             * Creates a new KeyRange instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeyRange instance
             */
            static create(properties?: mokv.v1.IKeyRange): mokv.v1.KeyRange;

            /**
             * Encodes the specified KeyRange message. Does not implicitly {@link mokv.v1.KeyRange.verify|verify} messages.
             * @param message KeyRange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeyRange, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyRange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeyRange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeyRange;
        }

        /** Properties of a RangeRequest. */
        interface IRangeRequest {

            /** RangeRequest range */
            range?: (mokv.v1.IKeyRange|null);

            /** RangeRequest limit */
            limit?: (number|null);

            /** RangeRequest reverse */
            reverse?: (boolean|null);

            /** RangeRequest keysOnly */
            keysOnly?: (boolean|null);

            /** RangeRequest countOnly */
            countOnly?: (boolean|null);

            /** RangeRequest delimiter */
            delimiter?: (string|null);

            /** RangeRequest revision */
            revision?: (number|null);

            /** RangeRequest consistency */
            consistency?: (api.Consistency|null);

            /** RangeRequest maxLagMs */
            maxLagMs?: (number|null);

            /** RangeRequest match */
            match?: (string|null);

            /** RangeRequest ignoreCase */
            ignoreCase?: (boolean|null);

            /** RangeRequest valueContains */
            valueContains?: (string|null);

            /** RangeRequest valueBytesMax */
            valueBytesMax?: (number|null);

            /** RangeRequest softDelimiter */
            softDelimiter?: (string|null);

            /** RangeRequest authors */
            authors?: (boolean|null);

            /** RangeRequest kept */
            kept?: (boolean|null);

            /** RangeRequest predecessorOf */
            predecessorOf?: (number|null);

            /** RangeRequest sizes */
            sizes?: (boolean|null);

            /** RangeRequest retainedSizes */
            retainedSizes?: (boolean|null);
        }

        /** Represents a RangeRequest. */
        class RangeRequest {

            /**
             * Constructs a new RangeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRangeRequest);

            /** RangeRequest range. */
            range?: (mokv.v1.IKeyRange|null);

            /** RangeRequest limit. */
            limit: number;

            /** RangeRequest reverse. */
            reverse: boolean;

            /** RangeRequest keysOnly. */
            keysOnly: boolean;

            /** RangeRequest countOnly. */
            countOnly: boolean;

            /** RangeRequest delimiter. */
            delimiter: string;

            /** RangeRequest revision. */
            revision: number;

            /** RangeRequest consistency. */
            consistency: api.Consistency;

            /** RangeRequest maxLagMs. */
            maxLagMs: number;

            /** RangeRequest match. */
            match?: (string|null);

            /** RangeRequest ignoreCase. */
            ignoreCase: boolean;

            /** RangeRequest valueContains. */
            valueContains: string;

            /** RangeRequest valueBytesMax. */
            valueBytesMax: number;

            /** RangeRequest softDelimiter. */
            softDelimiter: string;

            /** RangeRequest authors. */
            authors: boolean;

            /** RangeRequest kept. */
            kept: boolean;

            /** RangeRequest predecessorOf. */
            predecessorOf: number;

            /** RangeRequest sizes. */
            sizes: boolean;

            /** RangeRequest retainedSizes. */
            retainedSizes: boolean;

            /**
             * Creates a new RangeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RangeRequest instance
             */
            static create(properties?: mokv.v1.IRangeRequest): mokv.v1.RangeRequest;

            /**
             * Encodes the specified RangeRequest message. Does not implicitly {@link mokv.v1.RangeRequest.verify|verify} messages.
             * @param message RangeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRangeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RangeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RangeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RangeRequest;
        }

        /** Properties of a RangeResponse. */
        interface IRangeResponse {

            /** RangeResponse items */
            items?: (api.IItem[]|null);

            /** RangeResponse groups */
            groups?: (mokv.v1.IKeyGroup[]|null);

            /** RangeResponse revision */
            revision?: (number|null);

            /** RangeResponse count */
            count?: (number|null);

            /** RangeResponse more */
            more?: (boolean|null);

            /** RangeResponse ageMs */
            ageMs?: (number|null);

            /** RangeResponse last */
            last?: (boolean|null);

            /** RangeResponse matched */
            matched?: (boolean|null);

            /** RangeResponse valueMatched */
            valueMatched?: (boolean|null);

            /** RangeResponse restricted */
            restricted?: (boolean|null);

            /** RangeResponse bytes */
            bytes?: (number|null);

            /** RangeResponse retainedBytes */
            retainedBytes?: (number|null);
        }

        /** Represents a RangeResponse. */
        class RangeResponse {

            /**
             * Constructs a new RangeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRangeResponse);

            /** RangeResponse items. */
            items: api.IItem[];

            /** RangeResponse groups. */
            groups: mokv.v1.IKeyGroup[];

            /** RangeResponse revision. */
            revision: number;

            /** RangeResponse count. */
            count: number;

            /** RangeResponse more. */
            more: boolean;

            /** RangeResponse ageMs. */
            ageMs?: (number|null);

            /** RangeResponse last. */
            last: boolean;

            /** RangeResponse matched. */
            matched: boolean;

            /** RangeResponse valueMatched. */
            valueMatched: boolean;

            /** RangeResponse restricted. */
            restricted?: (boolean|null);

            /** RangeResponse bytes. */
            bytes?: (number|null);

            /** RangeResponse retainedBytes. */
            retainedBytes?: (number|null);

            /**
             * Creates a new RangeResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RangeResponse instance
             */
            static create(properties?: mokv.v1.IRangeResponse): mokv.v1.RangeResponse;

            /**
             * Encodes the specified RangeResponse message. Does not implicitly {@link mokv.v1.RangeResponse.verify|verify} messages.
             * @param message RangeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRangeResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RangeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RangeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RangeResponse;
        }

        /** Properties of a KeyGroup. */
        interface IKeyGroup {

            /** KeyGroup prefix */
            prefix?: (string|null);

            /** KeyGroup keys */
            keys?: (number|null);

            /** KeyGroup bytes */
            bytes?: (number|null);

            /** KeyGroup retainedBytes */
            retainedBytes?: (number|null);
        }

        /** Represents a KeyGroup. */
        class KeyGroup {

            /**
             * Constructs a new KeyGroup.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeyGroup);

            /** KeyGroup prefix. */
            prefix: string;

            /** KeyGroup keys. */
            keys: number;

            /** KeyGroup bytes. */
            bytes?: (number|null);

            /** KeyGroup retainedBytes. */
            retainedBytes?: (number|null);

            /**
             * Creates a new KeyGroup instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeyGroup instance
             */
            static create(properties?: mokv.v1.IKeyGroup): mokv.v1.KeyGroup;

            /**
             * Encodes the specified KeyGroup message. Does not implicitly {@link mokv.v1.KeyGroup.verify|verify} messages.
             * @param message KeyGroup message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeyGroup, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyGroup message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeyGroup
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeyGroup;
        }

        /** Properties of a DeleteRangeRequest. */
        interface IDeleteRangeRequest {

            /** DeleteRangeRequest range */
            range?: (mokv.v1.IKeyRange|null);

            /** DeleteRangeRequest dryRun */
            dryRun?: (boolean|null);

            /** DeleteRangeRequest requestId */
            requestId?: (api.IRequestId|null);

            /** DeleteRangeRequest note */
            note?: (string|null);

            /** DeleteRangeRequest changeset */
            changeset?: (string|null);
        }

        /** Represents a DeleteRangeRequest. */
        class DeleteRangeRequest {

            /**
             * Constructs a new DeleteRangeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDeleteRangeRequest);

            /** DeleteRangeRequest range. */
            range?: (mokv.v1.IKeyRange|null);

            /** DeleteRangeRequest dryRun. */
            dryRun: boolean;

            /** DeleteRangeRequest requestId. */
            requestId?: (api.IRequestId|null);

            /** DeleteRangeRequest note. */
            note: string;

            /** DeleteRangeRequest changeset. */
            changeset: string;

            /**
             * Creates a new DeleteRangeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DeleteRangeRequest instance
             */
            static create(properties?: mokv.v1.IDeleteRangeRequest): mokv.v1.DeleteRangeRequest;

            /**
             * Encodes the specified DeleteRangeRequest message. Does not implicitly {@link mokv.v1.DeleteRangeRequest.verify|verify} messages.
             * @param message DeleteRangeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDeleteRangeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteRangeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DeleteRangeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DeleteRangeRequest;
        }

        /** Properties of a DeleteRangeResponse. */
        interface IDeleteRangeResponse {

            /** DeleteRangeResponse revision */
            revision?: (number|null);

            /** DeleteRangeResponse deleted */
            deleted?: (number|null);
        }

        /** Represents a DeleteRangeResponse. */
        class DeleteRangeResponse {

            /**
             * Constructs a new DeleteRangeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDeleteRangeResponse);

            /** DeleteRangeResponse revision. */
            revision: number;

            /** DeleteRangeResponse deleted. */
            deleted: number;

            /**
             * Creates a new DeleteRangeResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DeleteRangeResponse instance
             */
            static create(properties?: mokv.v1.IDeleteRangeResponse): mokv.v1.DeleteRangeResponse;

            /**
             * Encodes the specified DeleteRangeResponse message. Does not implicitly {@link mokv.v1.DeleteRangeResponse.verify|verify} messages.
             * @param message DeleteRangeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDeleteRangeResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteRangeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DeleteRangeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DeleteRangeResponse;
        }

        /** Properties of a TouchRequest. */
        interface ITouchRequest {

            /** TouchRequest key */
            key?: (string|null);

            /** TouchRequest ttlMs */
            ttlMs?: (number|null);

            /** TouchRequest condition */
            condition?: (api.ICondition|null);

            /** TouchRequest requestId */
            requestId?: (api.IRequestId|null);

            /** TouchRequest note */
            note?: (string|null);

            /** TouchRequest changeset */
            changeset?: (string|null);
        }

        /** Represents a TouchRequest. */
        class TouchRequest {

            /**
             * Constructs a new TouchRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITouchRequest);

            /** TouchRequest key. */
            key: string;

            /** TouchRequest ttlMs. */
            ttlMs: number;

            /** TouchRequest condition. */
            condition?: (api.ICondition|null);

            /** TouchRequest requestId. */
            requestId?: (api.IRequestId|null);

            /** TouchRequest note. */
            note: string;

            /** TouchRequest changeset. */
            changeset: string;

            /**
             * Creates a new TouchRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TouchRequest instance
             */
            static create(properties?: mokv.v1.ITouchRequest): mokv.v1.TouchRequest;

            /**
             * Encodes the specified TouchRequest message. Does not implicitly {@link mokv.v1.TouchRequest.verify|verify} messages.
             * @param message TouchRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITouchRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TouchRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TouchRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TouchRequest;
        }

        /** Properties of a TouchResponse. */
        interface ITouchResponse {

            /** TouchResponse revision */
            revision?: (number|null);

            /** TouchResponse expiresAtMs */
            expiresAtMs?: (number|null);

            /** TouchResponse remainingMs */
            remainingMs?: (number|null);
        }

        /** Represents a TouchResponse. */
        class TouchResponse {

            /**
             * Constructs a new TouchResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITouchResponse);

            /** TouchResponse revision. */
            revision: number;

            /** TouchResponse expiresAtMs. */
            expiresAtMs?: (number|null);

            /** TouchResponse remainingMs. */
            remainingMs?: (number|null);

            /**
             * Creates a new TouchResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TouchResponse instance
             */
            static create(properties?: mokv.v1.ITouchResponse): mokv.v1.TouchResponse;

            /**
             * Encodes the specified TouchResponse message. Does not implicitly {@link mokv.v1.TouchResponse.verify|verify} messages.
             * @param message TouchResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITouchResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TouchResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TouchResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TouchResponse;
        }

        /** Properties of an IncrementRequest. */
        interface IIncrementRequest {

            /** IncrementRequest key */
            key?: (string|null);

            /** IncrementRequest by */
            by?: (string|null);

            /** IncrementRequest requestId */
            requestId?: (api.IRequestId|null);

            /** IncrementRequest note */
            note?: (string|null);

            /** IncrementRequest changeset */
            changeset?: (string|null);
        }

        /** Represents an IncrementRequest. */
        class IncrementRequest {

            /**
             * Constructs a new IncrementRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IIncrementRequest);

            /** IncrementRequest key. */
            key: string;

            /** IncrementRequest by. */
            by: string;

            /** IncrementRequest requestId. */
            requestId?: (api.IRequestId|null);

            /** IncrementRequest note. */
            note: string;

            /** IncrementRequest changeset. */
            changeset: string;

            /**
             * Creates a new IncrementRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns IncrementRequest instance
             */
            static create(properties?: mokv.v1.IIncrementRequest): mokv.v1.IncrementRequest;

            /**
             * Encodes the specified IncrementRequest message. Does not implicitly {@link mokv.v1.IncrementRequest.verify|verify} messages.
             * @param message IncrementRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IIncrementRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IncrementRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns IncrementRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.IncrementRequest;
        }

        /** Properties of a Compare. */
        interface ICompare {

            /** Compare key */
            key?: (string|null);

            /** Compare relation */
            relation?: (mokv.v1.Compare.Relation|null);

            /** Compare modRevision */
            modRevision?: (number|null);

            /** Compare createRevision */
            createRevision?: (number|null);

            /** Compare version */
            version?: (number|null);

            /** Compare value */
            value?: (Uint8Array|null);

            /** Compare rawKey */
            rawKey?: (Uint8Array|null);

            /** Compare target */
            target?: ("modRevision"|"createRevision"|"version"|"value");
        }

        /** Represents a Compare. */
        class Compare {

            /**
             * Constructs a new Compare.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICompare);

            /** Compare key. */
            key: string;

            /** Compare relation. */
            relation: mokv.v1.Compare.Relation;

            /** Compare modRevision. */
            modRevision?: (number|null);

            /** Compare createRevision. */
            createRevision?: (number|null);

            /** Compare version. */
            version?: (number|null);

            /** Compare value. */
            value?: (Uint8Array|null);

            /** Compare rawKey. */
            rawKey?: (Uint8Array|null);

            /** Compare target. */
            target?: ("modRevision"|"createRevision"|"version"|"value");

            /**
             * Creates a new Compare instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Compare instance
             */
            static create(properties?: mokv.v1.ICompare): mokv.v1.Compare;

            /**
             * Encodes the specified Compare message. Does not implicitly {@link mokv.v1.Compare.verify|verify} messages.
             * @param message Compare message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICompare, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Compare message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Compare
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Compare;
        }

        namespace Compare {

            /** Relation enum. */
            enum Relation {

                /** EQUAL value */
                EQUAL = 0,

                /** NOT_EQUAL value */
                NOT_EQUAL = 1,

                /** LESS value */
                LESS = 2,

                /** GREATER value */
                GREATER = 3
            }
        }

        /** Properties of an Operation. */
        interface IOperation {

            /** Operation get */
            get?: (api.IGetRequest|null);

            /** Operation set */
            set?: (api.ISetRequest|null);

            /** Operation delete */
            "delete"?: (api.IDeleteRequest|null);

            /** Operation deleteRange */
            deleteRange?: (mokv.v1.IDeleteRangeRequest|null);

            /** Operation touch */
            touch?: (mokv.v1.ITouchRequest|null);

            /** Operation txn */
            txn?: (mokv.v1.ITxnRequest|null);

            /** Operation increment */
            increment?: (mokv.v1.IIncrementRequest|null);

            /** Operation rawKey */
            rawKey?: (Uint8Array|null);

            /** Operation kind */
            kind?: ("get"|"set"|"delete"|"deleteRange"|"touch"|"txn"|"increment");
        }

        /** Represents an Operation. */
        class Operation {

            /**
             * Constructs a new Operation.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IOperation);

            /** Operation get. */
            get?: (api.IGetRequest|null);

            /** Operation set. */
            set?: (api.ISetRequest|null);

            /** Operation delete. */
            delete?: (api.IDeleteRequest|null);

            /** Operation deleteRange. */
            deleteRange?: (mokv.v1.IDeleteRangeRequest|null);

            /** Operation touch. */
            touch?: (mokv.v1.ITouchRequest|null);

            /** Operation txn. */
            txn?: (mokv.v1.ITxnRequest|null);

            /** Operation increment. */
            increment?: (mokv.v1.IIncrementRequest|null);

            /** Operation rawKey. */
            rawKey?: (Uint8Array|null);

            /** Operation kind. */
            kind?: ("get"|"set"|"delete"|"deleteRange"|"touch"|"txn"|"increment");

            /**
             * Creates a new Operation instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Operation instance
             */
            static create(properties?: mokv.v1.IOperation): mokv.v1.Operation;

            /**
             * Encodes the specified Operation message. Does not implicitly {@link mokv.v1.Operation.verify|verify} messages.
             * @param message Operation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IOperation, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Operation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Operation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Operation;
        }

        /** Properties of an OperationResult. */
        interface IOperationResult {

            /** OperationResult get */
            get?: (api.IGetResponse|null);

            /** OperationResult set */
            set?: (api.ISetResponse|null);

            /** OperationResult delete */
            "delete"?: (api.IDeleteResponse|null);

            /** OperationResult deleteRange */
            deleteRange?: (mokv.v1.IDeleteRangeResponse|null);

            /** OperationResult touch */
            touch?: (mokv.v1.ITouchResponse|null);

            /** OperationResult txn */
            txn?: (mokv.v1.ITxnResponse|null);

            /** OperationResult failure */
            failure?: (mokv.v1.IFailure|null);

            /** OperationResult kind */
            kind?: ("get"|"set"|"delete"|"deleteRange"|"touch"|"txn"|"failure");
        }

        /** Represents an OperationResult. */
        class OperationResult {

            /**
             * Constructs a new OperationResult.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IOperationResult);

            /** OperationResult get. */
            get?: (api.IGetResponse|null);

            /** OperationResult set. */
            set?: (api.ISetResponse|null);

            /** OperationResult delete. */
            delete?: (api.IDeleteResponse|null);

            /** OperationResult deleteRange. */
            deleteRange?: (mokv.v1.IDeleteRangeResponse|null);

            /** OperationResult touch. */
            touch?: (mokv.v1.ITouchResponse|null);

            /** OperationResult txn. */
            txn?: (mokv.v1.ITxnResponse|null);

            /** OperationResult failure. */
            failure?: (mokv.v1.IFailure|null);

            /** OperationResult kind. */
            kind?: ("get"|"set"|"delete"|"deleteRange"|"touch"|"txn"|"failure");

            /**
             * Creates a new OperationResult instance using the specified properties.
             * @param [properties] Properties to set
             * @returns OperationResult instance
             */
            static create(properties?: mokv.v1.IOperationResult): mokv.v1.OperationResult;

            /**
             * Encodes the specified OperationResult message. Does not implicitly {@link mokv.v1.OperationResult.verify|verify} messages.
             * @param message OperationResult message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IOperationResult, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OperationResult message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns OperationResult
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.OperationResult;
        }

        /** Properties of a Failure. */
        interface IFailure {

            /** Failure code */
            code?: (string|null);

            /** Failure message */
            message?: (string|null);

            /** Failure hint */
            hint?: (string|null);

            /** Failure metadata */
            metadata?: ({ [k: string]: string }|null);
        }

        /** Represents a Failure. */
        class Failure {

            /**
             * Constructs a new Failure.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IFailure);

            /** Failure code. */
            code: string;

            /** Failure message. */
            message: string;

            /** Failure hint. */
            hint: string;

            /** Failure metadata. */
            metadata: { [k: string]: string };

            /**
             * Creates a new Failure instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Failure instance
             */
            static create(properties?: mokv.v1.IFailure): mokv.v1.Failure;

            /**
             * Encodes the specified Failure message. Does not implicitly {@link mokv.v1.Failure.verify|verify} messages.
             * @param message Failure message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IFailure, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Failure message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Failure
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Failure;
        }

        /** Properties of a TxnRequest. */
        interface ITxnRequest {

            /** TxnRequest compares */
            compares?: (mokv.v1.ICompare[]|null);

            /** TxnRequest success */
            success?: (mokv.v1.IOperation[]|null);

            /** TxnRequest failure */
            failure?: (mokv.v1.IOperation[]|null);

            /** TxnRequest requestId */
            requestId?: (api.IRequestId|null);

            /** TxnRequest note */
            note?: (string|null);

            /** TxnRequest changeset */
            changeset?: (string|null);
        }

        /** Represents a TxnRequest. */
        class TxnRequest {

            /**
             * Constructs a new TxnRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITxnRequest);

            /** TxnRequest compares. */
            compares: mokv.v1.ICompare[];

            /** TxnRequest success. */
            success: mokv.v1.IOperation[];

            /** TxnRequest failure. */
            failure: mokv.v1.IOperation[];

            /** TxnRequest requestId. */
            requestId?: (api.IRequestId|null);

            /** TxnRequest note. */
            note: string;

            /** TxnRequest changeset. */
            changeset: string;

            /**
             * Creates a new TxnRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TxnRequest instance
             */
            static create(properties?: mokv.v1.ITxnRequest): mokv.v1.TxnRequest;

            /**
             * Encodes the specified TxnRequest message. Does not implicitly {@link mokv.v1.TxnRequest.verify|verify} messages.
             * @param message TxnRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITxnRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TxnRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TxnRequest;
        }

        /** Properties of a TxnResponse. */
        interface ITxnResponse {

            /** TxnResponse succeeded */
            succeeded?: (boolean|null);

            /** TxnResponse revision */
            revision?: (number|null);

            /** TxnResponse results */
            results?: (mokv.v1.IOperationResult[]|null);
        }

        /** Represents a TxnResponse. */
        class TxnResponse {

            /**
             * Constructs a new TxnResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITxnResponse);

            /** TxnResponse succeeded. */
            succeeded: boolean;

            /** TxnResponse revision. */
            revision: number;

            /** TxnResponse results. */
            results: mokv.v1.IOperationResult[];

            /**
             * Creates a new TxnResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TxnResponse instance
             */
            static create(properties?: mokv.v1.ITxnResponse): mokv.v1.TxnResponse;

            /**
             * Encodes the specified TxnResponse message. Does not implicitly {@link mokv.v1.TxnResponse.verify|verify} messages.
             * @param message TxnResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITxnResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TxnResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TxnResponse;
        }

        /** Properties of a BatchRequest. */
        interface IBatchRequest {

            /** BatchRequest operations */
            operations?: (mokv.v1.IOperation[]|null);
        }

        /** Represents a BatchRequest. */
        class BatchRequest {

            /**
             * Constructs a new BatchRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IBatchRequest);

            /** BatchRequest operations. */
            operations: mokv.v1.IOperation[];

            /**
             * Creates a new BatchRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BatchRequest instance
             */
            static create(properties?: mokv.v1.IBatchRequest): mokv.v1.BatchRequest;

            /**
             * Encodes the specified BatchRequest message. Does not implicitly {@link mokv.v1.BatchRequest.verify|verify} messages.
             * @param message BatchRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IBatchRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BatchRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BatchRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.BatchRequest;
        }

        /** Properties of a BatchResponse. */
        interface IBatchResponse {

            /** BatchResponse results */
            results?: (mokv.v1.IOperationResult[]|null);
        }

        /** Represents a BatchResponse. */
        class BatchResponse {

            /**
             * Constructs a new BatchResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IBatchResponse);

            /** BatchResponse results. */
            results: mokv.v1.IOperationResult[];

            /**
             * Creates a new BatchResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BatchResponse instance
             */
            static create(properties?: mokv.v1.IBatchResponse): mokv.v1.BatchResponse;

            /**
             * Encodes the specified BatchResponse message. Does not implicitly {@link mokv.v1.BatchResponse.verify|verify} messages.
             * @param message BatchResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IBatchResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BatchResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BatchResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.BatchResponse;
        }

        /** Properties of a PipelineRequest. */
        interface IPipelineRequest {

            /** PipelineRequest operations */
            operations?: (mokv.v1.IPipelinedOperation[]|null);
        }

        /** Represents a PipelineRequest. */
        class PipelineRequest {

            /**
             * Constructs a new PipelineRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPipelineRequest);

            /** PipelineRequest operations. */
            operations: mokv.v1.IPipelinedOperation[];

            /**
             * Creates a new PipelineRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PipelineRequest instance
             */
            static create(properties?: mokv.v1.IPipelineRequest): mokv.v1.PipelineRequest;

            /**
             * Encodes the specified PipelineRequest message. Does not implicitly {@link mokv.v1.PipelineRequest.verify|verify} messages.
             * @param message PipelineRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPipelineRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PipelineRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PipelineRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PipelineRequest;
        }

        /** Properties of a PipelinedOperation. */
        interface IPipelinedOperation {

            /** PipelinedOperation id */
            id?: (number|null);

            /** PipelinedOperation operation */
            operation?: (mokv.v1.IOperation|null);
        }

        /** Represents a PipelinedOperation. */
        class PipelinedOperation {

            /**
             * Constructs a new PipelinedOperation.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPipelinedOperation);

            /** PipelinedOperation id. */
            id: number;

            /** PipelinedOperation operation. */
            operation?: (mokv.v1.IOperation|null);

            /**
             * Creates a new PipelinedOperation instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PipelinedOperation instance
             */
            static create(properties?: mokv.v1.IPipelinedOperation): mokv.v1.PipelinedOperation;

            /**
             * Encodes the specified PipelinedOperation message. Does not implicitly {@link mokv.v1.PipelinedOperation.verify|verify} messages.
             * @param message PipelinedOperation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPipelinedOperation, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PipelinedOperation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PipelinedOperation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PipelinedOperation;
        }

        /** Properties of a PipelineResponse. */
        interface IPipelineResponse {

            /** PipelineResponse results */
            results?: (mokv.v1.IPipelinedResult[]|null);
        }

        /** Represents a PipelineResponse. */
        class PipelineResponse {

            /**
             * Constructs a new PipelineResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPipelineResponse);

            /** PipelineResponse results. */
            results: mokv.v1.IPipelinedResult[];

            /**
             * Creates a new PipelineResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PipelineResponse instance
             */
            static create(properties?: mokv.v1.IPipelineResponse): mokv.v1.PipelineResponse;

            /**
             * Encodes the specified PipelineResponse message. Does not implicitly {@link mokv.v1.PipelineResponse.verify|verify} messages.
             * @param message PipelineResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPipelineResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PipelineResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PipelineResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PipelineResponse;
        }

        /** Properties of a PipelinedResult. */
        interface IPipelinedResult {

            /** PipelinedResult id */
            id?: (number|null);

            /** PipelinedResult result */
            result?: (mokv.v1.IOperationResult|null);
        }

        /** Represents a PipelinedResult. */
        class PipelinedResult {

            /**
             * Constructs a new PipelinedResult.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPipelinedResult);

            /** PipelinedResult id. */
            id: number;

            /** PipelinedResult result. */
            result?: (mokv.v1.IOperationResult|null);

            /**
             * Creates a new PipelinedResult instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PipelinedResult instance
             */
            static create(properties?: mokv.v1.IPipelinedResult): mokv.v1.PipelinedResult;

            /**
             * Encodes the specified PipelinedResult message. Does not implicitly {@link mokv.v1.PipelinedResult.verify|verify} messages.
             * @param message PipelinedResult message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPipelinedResult, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PipelinedResult message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PipelinedResult
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PipelinedResult;
        }

        /** Properties of an ImportRequest. */
        interface IImportRequest {

            /** ImportRequest items */
            items?: (mokv.v1.IImportedItem[]|null);

            /** ImportRequest ifAbsent */
            ifAbsent?: (boolean|null);

            /** ImportRequest dryRun */
            dryRun?: (boolean|null);

            /** ImportRequest note */
            note?: (string|null);

            /** ImportRequest changeset */
            changeset?: (string|null);

            /** ImportRequest resumable */
            resumable?: (boolean|null);
        }

        /** Represents an ImportRequest. */
        class ImportRequest {

            /**
             * Constructs a new ImportRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IImportRequest);

            /** ImportRequest items. */
            items: mokv.v1.IImportedItem[];

            /** ImportRequest ifAbsent. */
            ifAbsent: boolean;

            /** ImportRequest dryRun. */
            dryRun: boolean;

            /** ImportRequest note. */
            note: string;

            /** ImportRequest changeset. */
            changeset: string;

            /** ImportRequest resumable. */
            resumable: boolean;

            /**
             * Creates a new ImportRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ImportRequest instance
             */
            static create(properties?: mokv.v1.IImportRequest): mokv.v1.ImportRequest;

            /**
             * Encodes the specified ImportRequest message. Does not implicitly {@link mokv.v1.ImportRequest.verify|verify} messages.
             * @param message ImportRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IImportRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ImportRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ImportRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ImportRequest;
        }

        /** Properties of an ImportedItem. */
        interface IImportedItem {

            /** ImportedItem key */
            key?: (string|null);

            /** ImportedItem value */
            value?: (Uint8Array|null);

            /** ImportedItem ttlMs */
            ttlMs?: (number|null);

            /** ImportedItem valueType */
            valueType?: (api.ValueType|null);
        }

        /** Represents an ImportedItem. */
        class ImportedItem {

            /**
             * Constructs a new ImportedItem.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IImportedItem);

            /** ImportedItem key. */
            key: string;

            /** ImportedItem value. */
            value: Uint8Array;

            /** ImportedItem ttlMs. */
            ttlMs: number;

            /** ImportedItem valueType. */
            valueType: api.ValueType;

            /**
             * Creates a new ImportedItem instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ImportedItem instance
             */
            static create(properties?: mokv.v1.IImportedItem): mokv.v1.ImportedItem;

            /**
             * Encodes the specified ImportedItem message. Does not implicitly {@link mokv.v1.ImportedItem.verify|verify} messages.
             * @param message ImportedItem message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IImportedItem, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ImportedItem message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ImportedItem
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ImportedItem;
        }

        /** Properties of an ImportResponse. */
        interface IImportResponse {

            /** ImportResponse written */
            written?: (number|null);

            /** ImportResponse skipped */
            skipped?: (number|null);

            /** ImportResponse revision */
            revision?: (number|null);
        }

        /** Represents an ImportResponse. */
        class ImportResponse {

            /**
             * Constructs a new ImportResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IImportResponse);

            /** ImportResponse written. */
            written: number;

            /** ImportResponse skipped. */
            skipped: number;

            /** ImportResponse revision. */
            revision: number;

            /**
             * Creates a new ImportResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ImportResponse instance
             */
            static create(properties?: mokv.v1.IImportResponse): mokv.v1.ImportResponse;

            /**
             * Encodes the specified ImportResponse message. Does not implicitly {@link mokv.v1.ImportResponse.verify|verify} messages.
             * @param message ImportResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IImportResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ImportResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ImportResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ImportResponse;
        }

        /** Properties of a WatchRequest. */
        interface IWatchRequest {

            /** WatchRequest range */
            range?: (mokv.v1.IKeyRange|null);

            /** WatchRequest fromRevision */
            fromRevision?: (number|null);

            /** WatchRequest initial */
            initial?: (boolean|null);

            /** WatchRequest keysOnly */
            keysOnly?: (boolean|null);

            /** WatchRequest previous */
            previous?: (boolean|null);

            /** WatchRequest progressIntervalMs */
            progressIntervalMs?: (number|null);
        }

        /** Represents a WatchRequest. */
        class WatchRequest {

            /**
             * Constructs a new WatchRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IWatchRequest);

            /** WatchRequest range. */
            range?: (mokv.v1.IKeyRange|null);

            /** WatchRequest fromRevision. */
            fromRevision: number;

            /** WatchRequest initial. */
            initial: boolean;

            /** WatchRequest keysOnly. */
            keysOnly: boolean;

            /** WatchRequest previous. */
            previous: boolean;

            /** WatchRequest progressIntervalMs. */
            progressIntervalMs: number;

            /**
             * Creates a new WatchRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WatchRequest instance
             */
            static create(properties?: mokv.v1.IWatchRequest): mokv.v1.WatchRequest;

            /**
             * Encodes the specified WatchRequest message. Does not implicitly {@link mokv.v1.WatchRequest.verify|verify} messages.
             * @param message WatchRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IWatchRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.WatchRequest;
        }

        /** Properties of a WatchResponse. */
        interface IWatchResponse {

            /** WatchResponse kind */
            kind?: (mokv.v1.WatchResponse.Kind|null);

            /** WatchResponse revision */
            revision?: (number|null);

            /** WatchResponse events */
            events?: (mokv.v1.IWatchEvent[]|null);

            /** WatchResponse partial */
            partial?: (boolean|null);

            /** WatchResponse behind */
            behind?: (boolean|null);

            /** WatchResponse restricted */
            restricted?: (boolean|null);
        }

        /** Represents a WatchResponse. */
        class WatchResponse {

            /**
             * Constructs a new WatchResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IWatchResponse);

            /** WatchResponse kind. */
            kind: mokv.v1.WatchResponse.Kind;

            /** WatchResponse revision. */
            revision: number;

            /** WatchResponse events. */
            events: mokv.v1.IWatchEvent[];

            /** WatchResponse partial. */
            partial: boolean;

            /** WatchResponse behind. */
            behind: boolean;

            /** WatchResponse restricted. */
            restricted: boolean;

            /**
             * Creates a new WatchResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WatchResponse instance
             */
            static create(properties?: mokv.v1.IWatchResponse): mokv.v1.WatchResponse;

            /**
             * Encodes the specified WatchResponse message. Does not implicitly {@link mokv.v1.WatchResponse.verify|verify} messages.
             * @param message WatchResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IWatchResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.WatchResponse;
        }

        namespace WatchResponse {

            /** Kind enum. */
            enum Kind {

                /** CREATED value */
                CREATED = 0,

                /** INITIAL value */
                INITIAL = 1,

                /** INITIAL_END value */
                INITIAL_END = 2,

                /** CHANGES value */
                CHANGES = 3,

                /** PROGRESS value */
                PROGRESS = 4
            }
        }

        /** Properties of a WatchEvent. */
        interface IWatchEvent {

            /** WatchEvent type */
            type?: (mokv.v1.WatchEvent.Type|null);

            /** WatchEvent item */
            item?: (api.IItem|null);

            /** WatchEvent previous */
            previous?: (api.IItem|null);

            /** WatchEvent expired */
            expired?: (boolean|null);
        }

        /** Represents a WatchEvent. */
        class WatchEvent {

            /**
             * Constructs a new WatchEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IWatchEvent);

            /** WatchEvent type. */
            type: mokv.v1.WatchEvent.Type;

            /** WatchEvent item. */
            item?: (api.IItem|null);

            /** WatchEvent previous. */
            previous?: (api.IItem|null);

            /** WatchEvent expired. */
            expired: boolean;

            /**
             * Creates a new WatchEvent instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WatchEvent instance
             */
            static create(properties?: mokv.v1.IWatchEvent): mokv.v1.WatchEvent;

            /**
             * Encodes the specified WatchEvent message. Does not implicitly {@link mokv.v1.WatchEvent.verify|verify} messages.
             * @param message WatchEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IWatchEvent, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WatchEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WatchEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.WatchEvent;
        }

        namespace WatchEvent {

            /** Type enum. */
            enum Type {

                /** SET value */
                SET = 0,

                /** DELETE value */
                DELETE = 1
            }
        }

        /** Properties of an OutcomeRequest. */
        interface IOutcomeRequest {

            /** OutcomeRequest requestId */
            requestId?: (api.IRequestId|null);
        }

        /** Represents an OutcomeRequest. */
        class OutcomeRequest {

            /**
             * Constructs a new OutcomeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IOutcomeRequest);

            /** OutcomeRequest requestId. */
            requestId?: (api.IRequestId|null);

            /**
             * Creates a new OutcomeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns OutcomeRequest instance
             */
            static create(properties?: mokv.v1.IOutcomeRequest): mokv.v1.OutcomeRequest;

            /**
             * Encodes the specified OutcomeRequest message. Does not implicitly {@link mokv.v1.OutcomeRequest.verify|verify} messages.
             * @param message OutcomeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IOutcomeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OutcomeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns OutcomeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.OutcomeRequest;
        }

        /** Properties of an OutcomeResponse. */
        interface IOutcomeResponse {

            /** OutcomeResponse known */
            known?: (boolean|null);

            /** OutcomeResponse result */
            result?: (mokv.v1.IOperationResult|null);

            /** OutcomeResponse lease */
            lease?: (mokv.v1.IGrantLeaseResponse|null);
        }

        /** Represents an OutcomeResponse. */
        class OutcomeResponse {

            /**
             * Constructs a new OutcomeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IOutcomeResponse);

            /** OutcomeResponse known. */
            known: boolean;

            /** OutcomeResponse result. */
            result?: (mokv.v1.IOperationResult|null);

            /** OutcomeResponse lease. */
            lease?: (mokv.v1.IGrantLeaseResponse|null);

            /**
             * Creates a new OutcomeResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns OutcomeResponse instance
             */
            static create(properties?: mokv.v1.IOutcomeResponse): mokv.v1.OutcomeResponse;

            /**
             * Encodes the specified OutcomeResponse message. Does not implicitly {@link mokv.v1.OutcomeResponse.verify|verify} messages.
             * @param message OutcomeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IOutcomeResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OutcomeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns OutcomeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.OutcomeResponse;
        }

        /** Properties of a SessionsRequest. */
        interface ISessionsRequest {

            /** SessionsRequest limit */
            limit?: (number|null);
        }

        /** Represents a SessionsRequest. */
        class SessionsRequest {

            /**
             * Constructs a new SessionsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISessionsRequest);

            /** SessionsRequest limit. */
            limit: number;

            /**
             * Creates a new SessionsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SessionsRequest instance
             */
            static create(properties?: mokv.v1.ISessionsRequest): mokv.v1.SessionsRequest;

            /**
             * Encodes the specified SessionsRequest message. Does not implicitly {@link mokv.v1.SessionsRequest.verify|verify} messages.
             * @param message SessionsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISessionsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SessionsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SessionsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SessionsRequest;
        }

        /** Properties of a SessionsResponse. */
        interface ISessionsResponse {

            /** SessionsResponse sessions */
            sessions?: (mokv.v1.ISession[]|null);

            /** SessionsResponse total */
            total?: (number|null);
        }

        /** Represents a SessionsResponse. */
        class SessionsResponse {

            /**
             * Constructs a new SessionsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISessionsResponse);

            /** SessionsResponse sessions. */
            sessions: mokv.v1.ISession[];

            /** SessionsResponse total. */
            total: number;

            /**
             * Creates a new SessionsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SessionsResponse instance
             */
            static create(properties?: mokv.v1.ISessionsResponse): mokv.v1.SessionsResponse;

            /**
             * Encodes the specified SessionsResponse message. Does not implicitly {@link mokv.v1.SessionsResponse.verify|verify} messages.
             * @param message SessionsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISessionsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SessionsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SessionsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SessionsResponse;
        }

        /** Properties of a Session. */
        interface ISession {

            /** Session user */
            user?: (string|null);

            /** Session client */
            client?: (string|null);

            /** Session lastSequence */
            lastSequence?: (number|null);

            /** Session answers */
            answers?: (number|null);

            /** Session idleMs */
            idleMs?: (number|null);
        }

        /** Represents a Session. */
        class Session {

            /**
             * Constructs a new Session.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISession);

            /** Session user. */
            user: string;

            /** Session client. */
            client: string;

            /** Session lastSequence. */
            lastSequence: number;

            /** Session answers. */
            answers: number;

            /** Session idleMs. */
            idleMs: number;

            /**
             * Creates a new Session instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Session instance
             */
            static create(properties?: mokv.v1.ISession): mokv.v1.Session;

            /**
             * Encodes the specified Session message. Does not implicitly {@link mokv.v1.Session.verify|verify} messages.
             * @param message Session message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISession, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Session message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Session
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Session;
        }

        /** Properties of a GrantLeaseRequest. */
        interface IGrantLeaseRequest {

            /** GrantLeaseRequest ttlMs */
            ttlMs?: (number|null);

            /** GrantLeaseRequest requestId */
            requestId?: (api.IRequestId|null);
        }

        /** Represents a GrantLeaseRequest. */
        class GrantLeaseRequest {

            /**
             * Constructs a new GrantLeaseRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGrantLeaseRequest);

            /** GrantLeaseRequest ttlMs. */
            ttlMs: number;

            /** GrantLeaseRequest requestId. */
            requestId?: (api.IRequestId|null);

            /**
             * Creates a new GrantLeaseRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GrantLeaseRequest instance
             */
            static create(properties?: mokv.v1.IGrantLeaseRequest): mokv.v1.GrantLeaseRequest;

            /**
             * Encodes the specified GrantLeaseRequest message. Does not implicitly {@link mokv.v1.GrantLeaseRequest.verify|verify} messages.
             * @param message GrantLeaseRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGrantLeaseRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GrantLeaseRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GrantLeaseRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GrantLeaseRequest;
        }

        /** Properties of a GrantLeaseResponse. */
        interface IGrantLeaseResponse {

            /** GrantLeaseResponse leaseId */
            leaseId?: (number|null);

            /** GrantLeaseResponse ttlMs */
            ttlMs?: (number|null);

            /** GrantLeaseResponse revision */
            revision?: (number|null);
        }

        /** Represents a GrantLeaseResponse. */
        class GrantLeaseResponse {

            /**
             * Constructs a new GrantLeaseResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGrantLeaseResponse);

            /** GrantLeaseResponse leaseId. */
            leaseId: number;

            /** GrantLeaseResponse ttlMs. */
            ttlMs: number;

            /** GrantLeaseResponse revision. */
            revision: number;

            /**
             * Creates a new GrantLeaseResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GrantLeaseResponse instance
             */
            static create(properties?: mokv.v1.IGrantLeaseResponse): mokv.v1.GrantLeaseResponse;

            /**
             * Encodes the specified GrantLeaseResponse message. Does not implicitly {@link mokv.v1.GrantLeaseResponse.verify|verify} messages.
             * @param message GrantLeaseResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGrantLeaseResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GrantLeaseResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GrantLeaseResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GrantLeaseResponse;
        }

        /** Properties of a KeepLeaseRequest. */
        interface IKeepLeaseRequest {

            /** KeepLeaseRequest leaseId */
            leaseId?: (number|null);
        }

        /** Represents a KeepLeaseRequest. */
        class KeepLeaseRequest {

            /**
             * Constructs a new KeepLeaseRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeepLeaseRequest);

            /** KeepLeaseRequest leaseId. */
            leaseId: number;

            /**
             * Creates a new KeepLeaseRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeepLeaseRequest instance
             */
            static create(properties?: mokv.v1.IKeepLeaseRequest): mokv.v1.KeepLeaseRequest;

            /**
             * Encodes the specified KeepLeaseRequest message. Does not implicitly {@link mokv.v1.KeepLeaseRequest.verify|verify} messages.
             * @param message KeepLeaseRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeepLeaseRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeepLeaseRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeepLeaseRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeepLeaseRequest;
        }

        /** Properties of a KeepLeaseResponse. */
        interface IKeepLeaseResponse {

            /** KeepLeaseResponse ttlMs */
            ttlMs?: (number|null);

            /** KeepLeaseResponse revision */
            revision?: (number|null);
        }

        /** Represents a KeepLeaseResponse. */
        class KeepLeaseResponse {

            /**
             * Constructs a new KeepLeaseResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeepLeaseResponse);

            /** KeepLeaseResponse ttlMs. */
            ttlMs: number;

            /** KeepLeaseResponse revision. */
            revision?: (number|null);

            /**
             * Creates a new KeepLeaseResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeepLeaseResponse instance
             */
            static create(properties?: mokv.v1.IKeepLeaseResponse): mokv.v1.KeepLeaseResponse;

            /**
             * Encodes the specified KeepLeaseResponse message. Does not implicitly {@link mokv.v1.KeepLeaseResponse.verify|verify} messages.
             * @param message KeepLeaseResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeepLeaseResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeepLeaseResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeepLeaseResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeepLeaseResponse;
        }

        /** Properties of a RevokeLeaseRequest. */
        interface IRevokeLeaseRequest {

            /** RevokeLeaseRequest leaseId */
            leaseId?: (number|null);

            /** RevokeLeaseRequest requestId */
            requestId?: (api.IRequestId|null);
        }

        /** Represents a RevokeLeaseRequest. */
        class RevokeLeaseRequest {

            /**
             * Constructs a new RevokeLeaseRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevokeLeaseRequest);

            /** RevokeLeaseRequest leaseId. */
            leaseId: number;

            /** RevokeLeaseRequest requestId. */
            requestId?: (api.IRequestId|null);

            /**
             * Creates a new RevokeLeaseRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevokeLeaseRequest instance
             */
            static create(properties?: mokv.v1.IRevokeLeaseRequest): mokv.v1.RevokeLeaseRequest;

            /**
             * Encodes the specified RevokeLeaseRequest message. Does not implicitly {@link mokv.v1.RevokeLeaseRequest.verify|verify} messages.
             * @param message RevokeLeaseRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevokeLeaseRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokeLeaseRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevokeLeaseRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevokeLeaseRequest;
        }

        /** Properties of a RevokeLeaseResponse. */
        interface IRevokeLeaseResponse {

            /** RevokeLeaseResponse revision */
            revision?: (number|null);

            /** RevokeLeaseResponse deleted */
            deleted?: (number|null);
        }

        /** Represents a RevokeLeaseResponse. */
        class RevokeLeaseResponse {

            /**
             * Constructs a new RevokeLeaseResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevokeLeaseResponse);

            /** RevokeLeaseResponse revision. */
            revision: number;

            /** RevokeLeaseResponse deleted. */
            deleted: number;

            /**
             * Creates a new RevokeLeaseResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevokeLeaseResponse instance
             */
            static create(properties?: mokv.v1.IRevokeLeaseResponse): mokv.v1.RevokeLeaseResponse;

            /**
             * Encodes the specified RevokeLeaseResponse message. Does not implicitly {@link mokv.v1.RevokeLeaseResponse.verify|verify} messages.
             * @param message RevokeLeaseResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevokeLeaseResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokeLeaseResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevokeLeaseResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevokeLeaseResponse;
        }

        /** Properties of a LeasesRequest. */
        interface ILeasesRequest {

            /** LeasesRequest leaseId */
            leaseId?: (number|null);

            /** LeasesRequest limit */
            limit?: (number|null);
        }

        /** Represents a LeasesRequest. */
        class LeasesRequest {

            /**
             * Constructs a new LeasesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ILeasesRequest);

            /** LeasesRequest leaseId. */
            leaseId: number;

            /** LeasesRequest limit. */
            limit: number;

            /**
             * Creates a new LeasesRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns LeasesRequest instance
             */
            static create(properties?: mokv.v1.ILeasesRequest): mokv.v1.LeasesRequest;

            /**
             * Encodes the specified LeasesRequest message. Does not implicitly {@link mokv.v1.LeasesRequest.verify|verify} messages.
             * @param message LeasesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ILeasesRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeasesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LeasesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.LeasesRequest;
        }

        /** Properties of a LeasesResponse. */
        interface ILeasesResponse {

            /** LeasesResponse leases */
            leases?: (mokv.v1.ILease[]|null);
        }

        /** Represents a LeasesResponse. */
        class LeasesResponse {

            /**
             * Constructs a new LeasesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ILeasesResponse);

            /** LeasesResponse leases. */
            leases: mokv.v1.ILease[];

            /**
             * Creates a new LeasesResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns LeasesResponse instance
             */
            static create(properties?: mokv.v1.ILeasesResponse): mokv.v1.LeasesResponse;

            /**
             * Encodes the specified LeasesResponse message. Does not implicitly {@link mokv.v1.LeasesResponse.verify|verify} messages.
             * @param message LeasesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ILeasesResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeasesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LeasesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.LeasesResponse;
        }

        /** Properties of a Lease. */
        interface ILease {

            /** Lease id */
            id?: (number|null);

            /** Lease owner */
            owner?: (string|null);

            /** Lease ttlMs */
            ttlMs?: (number|null);

            /** Lease expiresAtMs */
            expiresAtMs?: (number|null);

            /** Lease keysCount */
            keysCount?: (number|null);

            /** Lease keys */
            keys?: (string[]|null);

            /** Lease remainingMs */
            remainingMs?: (number|null);

            /** Lease holderAddress */
            holderAddress?: (string|null);

            /** Lease holderProgram */
            holderProgram?: (string|null);
        }

        /** Represents a Lease. */
        class Lease {

            /**
             * Constructs a new Lease.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ILease);

            /** Lease id. */
            id: number;

            /** Lease owner. */
            owner: string;

            /** Lease ttlMs. */
            ttlMs: number;

            /** Lease expiresAtMs. */
            expiresAtMs: number;

            /** Lease keysCount. */
            keysCount: number;

            /** Lease keys. */
            keys: string[];

            /** Lease remainingMs. */
            remainingMs?: (number|null);

            /** Lease holderAddress. */
            holderAddress?: (string|null);

            /** Lease holderProgram. */
            holderProgram?: (string|null);

            /**
             * Creates a new Lease instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Lease instance
             */
            static create(properties?: mokv.v1.ILease): mokv.v1.Lease;

            /**
             * Encodes the specified Lease message. Does not implicitly {@link mokv.v1.Lease.verify|verify} messages.
             * @param message Lease message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ILease, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Lease message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Lease
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Lease;
        }

        /** Properties of a NewChangesetRequest. */
        interface INewChangesetRequest {

            /** NewChangesetRequest checksValueTypes */
            checksValueTypes?: (boolean|null);
        }

        /** Represents a NewChangesetRequest. */
        class NewChangesetRequest {

            /**
             * Constructs a new NewChangesetRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.INewChangesetRequest);

            /** NewChangesetRequest checksValueTypes. */
            checksValueTypes: boolean;

            /**
             * Creates a new NewChangesetRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NewChangesetRequest instance
             */
            static create(properties?: mokv.v1.INewChangesetRequest): mokv.v1.NewChangesetRequest;

            /**
             * Encodes the specified NewChangesetRequest message. Does not implicitly {@link mokv.v1.NewChangesetRequest.verify|verify} messages.
             * @param message NewChangesetRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.INewChangesetRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NewChangesetRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns NewChangesetRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.NewChangesetRequest;
        }

        /** Properties of a NewChangesetResponse. */
        interface INewChangesetResponse {

            /** NewChangesetResponse id */
            id?: (string|null);

            /** NewChangesetResponse recordsValueTypes */
            recordsValueTypes?: (boolean|null);
        }

        /** Represents a NewChangesetResponse. */
        class NewChangesetResponse {

            /**
             * Constructs a new NewChangesetResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.INewChangesetResponse);

            /** NewChangesetResponse id. */
            id: string;

            /** NewChangesetResponse recordsValueTypes. */
            recordsValueTypes: boolean;

            /**
             * Creates a new NewChangesetResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NewChangesetResponse instance
             */
            static create(properties?: mokv.v1.INewChangesetResponse): mokv.v1.NewChangesetResponse;

            /**
             * Encodes the specified NewChangesetResponse message. Does not implicitly {@link mokv.v1.NewChangesetResponse.verify|verify} messages.
             * @param message NewChangesetResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.INewChangesetResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NewChangesetResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns NewChangesetResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.NewChangesetResponse;
        }

        /** Properties of a VersionsRequest. */
        interface IVersionsRequest {

            /** VersionsRequest range */
            range?: (mokv.v1.IKeyRange|null);

            /** VersionsRequest fromRevision */
            fromRevision?: (number|null);
        }

        /** Represents a VersionsRequest. */
        class VersionsRequest {

            /**
             * Constructs a new VersionsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IVersionsRequest);

            /** VersionsRequest range. */
            range?: (mokv.v1.IKeyRange|null);

            /** VersionsRequest fromRevision. */
            fromRevision: number;

            /**
             * Creates a new VersionsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VersionsRequest instance
             */
            static create(properties?: mokv.v1.IVersionsRequest): mokv.v1.VersionsRequest;

            /**
             * Encodes the specified VersionsRequest message. Does not implicitly {@link mokv.v1.VersionsRequest.verify|verify} messages.
             * @param message VersionsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IVersionsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VersionsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns VersionsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.VersionsRequest;
        }

        /** Properties of a VersionsResponse. */
        interface IVersionsResponse {

            /** VersionsResponse events */
            events?: (mokv.v1.IWatchEvent[]|null);

            /** VersionsResponse cutKeys */
            cutKeys?: (string[]|null);

            /** VersionsResponse revision */
            revision?: (number|null);

            /** VersionsResponse leased */
            leased?: (mokv.v1.ILeasedSpans|null);
        }

        /** Represents a VersionsResponse. */
        class VersionsResponse {

            /**
             * Constructs a new VersionsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IVersionsResponse);

            /** VersionsResponse events. */
            events: mokv.v1.IWatchEvent[];

            /** VersionsResponse cutKeys. */
            cutKeys: string[];

            /** VersionsResponse revision. */
            revision: number;

            /** VersionsResponse leased. */
            leased?: (mokv.v1.ILeasedSpans|null);

            /**
             * Creates a new VersionsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VersionsResponse instance
             */
            static create(properties?: mokv.v1.IVersionsResponse): mokv.v1.VersionsResponse;

            /**
             * Encodes the specified VersionsResponse message. Does not implicitly {@link mokv.v1.VersionsResponse.verify|verify} messages.
             * @param message VersionsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IVersionsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VersionsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns VersionsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.VersionsResponse;
        }

        /** Properties of a LeasedSpans. */
        interface ILeasedSpans {

            /** LeasedSpans spans */
            spans?: (mokv.v1.ILeasedSpan[]|null);

            /** LeasedSpans completeFrom */
            completeFrom?: (number|null);
        }

        /** Represents a LeasedSpans. */
        class LeasedSpans {

            /**
             * Constructs a new LeasedSpans.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ILeasedSpans);

            /** LeasedSpans spans. */
            spans: mokv.v1.ILeasedSpan[];

            /** LeasedSpans completeFrom. */
            completeFrom: number;

            /**
             * Creates a new LeasedSpans instance using the specified properties.
             * @param [properties] Properties to set
             * @returns LeasedSpans instance
             */
            static create(properties?: mokv.v1.ILeasedSpans): mokv.v1.LeasedSpans;

            /**
             * Encodes the specified LeasedSpans message. Does not implicitly {@link mokv.v1.LeasedSpans.verify|verify} messages.
             * @param message LeasedSpans message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ILeasedSpans, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeasedSpans message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LeasedSpans
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.LeasedSpans;
        }

        /** Properties of a LeasedSpan. */
        interface ILeasedSpan {

            /** LeasedSpan key */
            key?: (Uint8Array|null);

            /** LeasedSpan createRevision */
            createRevision?: (number|null);

            /** LeasedSpan deleteRevision */
            deleteRevision?: (number|null);
        }

        /** Represents a LeasedSpan. */
        class LeasedSpan {

            /**
             * Constructs a new LeasedSpan.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ILeasedSpan);

            /** LeasedSpan key. */
            key: Uint8Array;

            /** LeasedSpan createRevision. */
            createRevision: number;

            /** LeasedSpan deleteRevision. */
            deleteRevision: number;

            /**
             * Creates a new LeasedSpan instance using the specified properties.
             * @param [properties] Properties to set
             * @returns LeasedSpan instance
             */
            static create(properties?: mokv.v1.ILeasedSpan): mokv.v1.LeasedSpan;

            /**
             * Encodes the specified LeasedSpan message. Does not implicitly {@link mokv.v1.LeasedSpan.verify|verify} messages.
             * @param message LeasedSpan message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ILeasedSpan, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeasedSpan message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LeasedSpan
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.LeasedSpan;
        }

        /** Properties of a RevisionAtRequest. */
        interface IRevisionAtRequest {

            /** RevisionAtRequest range */
            range?: (mokv.v1.IKeyRange|null);

            /** RevisionAtRequest timeMs */
            timeMs?: (number|null);

            /** RevisionAtRequest agoMs */
            agoMs?: (number|null);

            /** RevisionAtRequest nowMs */
            nowMs?: (number|null);

            /** RevisionAtRequest time */
            time?: ("timeMs"|"agoMs");
        }

        /** Represents a RevisionAtRequest. */
        class RevisionAtRequest {

            /**
             * Constructs a new RevisionAtRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevisionAtRequest);

            /** RevisionAtRequest range. */
            range?: (mokv.v1.IKeyRange|null);

            /** RevisionAtRequest timeMs. */
            timeMs?: (number|null);

            /** RevisionAtRequest agoMs. */
            agoMs?: (number|null);

            /** RevisionAtRequest nowMs. */
            nowMs: number;

            /** RevisionAtRequest time. */
            time?: ("timeMs"|"agoMs");

            /**
             * Creates a new RevisionAtRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevisionAtRequest instance
             */
            static create(properties?: mokv.v1.IRevisionAtRequest): mokv.v1.RevisionAtRequest;

            /**
             * Encodes the specified RevisionAtRequest message. Does not implicitly {@link mokv.v1.RevisionAtRequest.verify|verify} messages.
             * @param message RevisionAtRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevisionAtRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevisionAtRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevisionAtRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevisionAtRequest;
        }

        /** Properties of a RevisionAtResponse. */
        interface IRevisionAtResponse {

            /** RevisionAtResponse revision */
            revision?: (number|null);

            /** RevisionAtResponse unambiguous */
            unambiguous?: (boolean|null);
        }

        /** Represents a RevisionAtResponse. */
        class RevisionAtResponse {

            /**
             * Constructs a new RevisionAtResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevisionAtResponse);

            /** RevisionAtResponse revision. */
            revision: number;

            /** RevisionAtResponse unambiguous. */
            unambiguous: boolean;

            /**
             * Creates a new RevisionAtResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevisionAtResponse instance
             */
            static create(properties?: mokv.v1.IRevisionAtResponse): mokv.v1.RevisionAtResponse;

            /**
             * Encodes the specified RevisionAtResponse message. Does not implicitly {@link mokv.v1.RevisionAtResponse.verify|verify} messages.
             * @param message RevisionAtResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevisionAtResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevisionAtResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevisionAtResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevisionAtResponse;
        }

        /** Properties of a RetentionRequest. */
        interface IRetentionRequest {
        }

        /** Represents a RetentionRequest. */
        class RetentionRequest {

            /**
             * Constructs a new RetentionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRetentionRequest);

            /**
             * Creates a new RetentionRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RetentionRequest instance
             */
            static create(properties?: mokv.v1.IRetentionRequest): mokv.v1.RetentionRequest;

            /**
             * Encodes the specified RetentionRequest message. Does not implicitly {@link mokv.v1.RetentionRequest.verify|verify} messages.
             * @param message RetentionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRetentionRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RetentionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RetentionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RetentionRequest;
        }

        /** Properties of a RetentionResponse. */
        interface IRetentionResponse {

            /** RetentionResponse rules */
            rules?: (mokv.v1.IRetentionRule[]|null);
        }

        /** Represents a RetentionResponse. */
        class RetentionResponse {

            /**
             * Constructs a new RetentionResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRetentionResponse);

            /** RetentionResponse rules. */
            rules: mokv.v1.IRetentionRule[];

            /**
             * Creates a new RetentionResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RetentionResponse instance
             */
            static create(properties?: mokv.v1.IRetentionResponse): mokv.v1.RetentionResponse;

            /**
             * Encodes the specified RetentionResponse message. Does not implicitly {@link mokv.v1.RetentionResponse.verify|verify} messages.
             * @param message RetentionResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRetentionResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RetentionResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RetentionResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RetentionResponse;
        }

        /** Properties of a RetentionRule. */
        interface IRetentionRule {

            /** RetentionRule prefix */
            prefix?: (string|null);

            /** RetentionRule versions */
            versions?: (number|null);

            /** RetentionRule deletedMs */
            deletedMs?: (number|null);

            /** RetentionRule sinceRevision */
            sinceRevision?: (number|null);

            /** RetentionRule sinceMs */
            sinceMs?: (number|null);

            /** RetentionRule bytes */
            bytes?: (number|null);
        }

        /** Represents a RetentionRule. */
        class RetentionRule {

            /**
             * Constructs a new RetentionRule.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRetentionRule);

            /** RetentionRule prefix. */
            prefix: string;

            /** RetentionRule versions. */
            versions: number;

            /** RetentionRule deletedMs. */
            deletedMs: number;

            /** RetentionRule sinceRevision. */
            sinceRevision: number;

            /** RetentionRule sinceMs. */
            sinceMs: number;

            /** RetentionRule bytes. */
            bytes: number;

            /**
             * Creates a new RetentionRule instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RetentionRule instance
             */
            static create(properties?: mokv.v1.IRetentionRule): mokv.v1.RetentionRule;

            /**
             * Encodes the specified RetentionRule message. Does not implicitly {@link mokv.v1.RetentionRule.verify|verify} messages.
             * @param message RetentionRule message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRetentionRule, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RetentionRule message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RetentionRule
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RetentionRule;
        }

        /** Properties of a SetRetentionRequest. */
        interface ISetRetentionRequest {

            /** SetRetentionRequest prefix */
            prefix?: (string|null);

            /** SetRetentionRequest versions */
            versions?: (number|null);

            /** SetRetentionRequest deletedMs */
            deletedMs?: (number|null);
        }

        /** Represents a SetRetentionRequest. */
        class SetRetentionRequest {

            /**
             * Constructs a new SetRetentionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetRetentionRequest);

            /** SetRetentionRequest prefix. */
            prefix: string;

            /** SetRetentionRequest versions. */
            versions: number;

            /** SetRetentionRequest deletedMs. */
            deletedMs: number;

            /**
             * Creates a new SetRetentionRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetRetentionRequest instance
             */
            static create(properties?: mokv.v1.ISetRetentionRequest): mokv.v1.SetRetentionRequest;

            /**
             * Encodes the specified SetRetentionRequest message. Does not implicitly {@link mokv.v1.SetRetentionRequest.verify|verify} messages.
             * @param message SetRetentionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetRetentionRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetRetentionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetRetentionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetRetentionRequest;
        }

        /** Properties of a PurgeRequest. */
        interface IPurgeRequest {

            /** PurgeRequest range */
            range?: (mokv.v1.IKeyRange|null);
        }

        /** Represents a PurgeRequest. */
        class PurgeRequest {

            /**
             * Constructs a new PurgeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPurgeRequest);

            /** PurgeRequest range. */
            range?: (mokv.v1.IKeyRange|null);

            /**
             * Creates a new PurgeRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PurgeRequest instance
             */
            static create(properties?: mokv.v1.IPurgeRequest): mokv.v1.PurgeRequest;

            /**
             * Encodes the specified PurgeRequest message. Does not implicitly {@link mokv.v1.PurgeRequest.verify|verify} messages.
             * @param message PurgeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPurgeRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PurgeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PurgeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PurgeRequest;
        }

        /** Properties of a ForgetResponse. */
        interface IForgetResponse {

            /** ForgetResponse revision */
            revision?: (number|null);

            /** ForgetResponse freedBytes */
            freedBytes?: (number|null);

            /** ForgetResponse compactedRevision */
            compactedRevision?: (number|null);
        }

        /** Represents a ForgetResponse. */
        class ForgetResponse {

            /**
             * Constructs a new ForgetResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IForgetResponse);

            /** ForgetResponse revision. */
            revision: number;

            /** ForgetResponse freedBytes. */
            freedBytes: number;

            /** ForgetResponse compactedRevision. */
            compactedRevision: number;

            /**
             * Creates a new ForgetResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ForgetResponse instance
             */
            static create(properties?: mokv.v1.IForgetResponse): mokv.v1.ForgetResponse;

            /**
             * Encodes the specified ForgetResponse message. Does not implicitly {@link mokv.v1.ForgetResponse.verify|verify} messages.
             * @param message ForgetResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IForgetResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForgetResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ForgetResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ForgetResponse;
        }

        /** Properties of a Guard. */
        interface IGuard {

            /** Guard name */
            name?: (string|null);

            /** Guard quotaBytes */
            quotaBytes?: (number|null);

            /** Guard schema */
            schema?: (string|null);

            /** Guard format */
            format?: (string|null);

            /** Guard secret */
            secret?: (boolean|null);
        }

        /** Represents a Guard. */
        class Guard {

            /**
             * Constructs a new Guard.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGuard);

            /** Guard name. */
            name: string;

            /** Guard quotaBytes. */
            quotaBytes: number;

            /** Guard schema. */
            schema: string;

            /** Guard format. */
            format: string;

            /** Guard secret. */
            secret: boolean;

            /**
             * Creates a new Guard instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Guard instance
             */
            static create(properties?: mokv.v1.IGuard): mokv.v1.Guard;

            /**
             * Encodes the specified Guard message. Does not implicitly {@link mokv.v1.Guard.verify|verify} messages.
             * @param message Guard message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGuard, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Guard message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Guard
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Guard;
        }

        /** Properties of a GuardsRequest. */
        interface IGuardsRequest {

            /** GuardsRequest secretsOnly */
            secretsOnly?: (boolean|null);
        }

        /** Represents a GuardsRequest. */
        class GuardsRequest {

            /**
             * Constructs a new GuardsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGuardsRequest);

            /** GuardsRequest secretsOnly. */
            secretsOnly: boolean;

            /**
             * Creates a new GuardsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GuardsRequest instance
             */
            static create(properties?: mokv.v1.IGuardsRequest): mokv.v1.GuardsRequest;

            /**
             * Encodes the specified GuardsRequest message. Does not implicitly {@link mokv.v1.GuardsRequest.verify|verify} messages.
             * @param message GuardsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGuardsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GuardsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GuardsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GuardsRequest;
        }

        /** Properties of a GuardsResponse. */
        interface IGuardsResponse {

            /** GuardsResponse guards */
            guards?: (mokv.v1.IListedGuard[]|null);
        }

        /** Represents a GuardsResponse. */
        class GuardsResponse {

            /**
             * Constructs a new GuardsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGuardsResponse);

            /** GuardsResponse guards. */
            guards: mokv.v1.IListedGuard[];

            /**
             * Creates a new GuardsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GuardsResponse instance
             */
            static create(properties?: mokv.v1.IGuardsResponse): mokv.v1.GuardsResponse;

            /**
             * Encodes the specified GuardsResponse message. Does not implicitly {@link mokv.v1.GuardsResponse.verify|verify} messages.
             * @param message GuardsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGuardsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GuardsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GuardsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GuardsResponse;
        }

        /** Properties of a ListedGuard. */
        interface IListedGuard {

            /** ListedGuard guard */
            guard?: (mokv.v1.IGuard|null);

            /** ListedGuard usedBytes */
            usedBytes?: (number|null);

            /** ListedGuard retainedBytes */
            retainedBytes?: (number|null);
        }

        /** Represents a ListedGuard. */
        class ListedGuard {

            /**
             * Constructs a new ListedGuard.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListedGuard);

            /** ListedGuard guard. */
            guard?: (mokv.v1.IGuard|null);

            /** ListedGuard usedBytes. */
            usedBytes: number;

            /** ListedGuard retainedBytes. */
            retainedBytes: number;

            /**
             * Creates a new ListedGuard instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListedGuard instance
             */
            static create(properties?: mokv.v1.IListedGuard): mokv.v1.ListedGuard;

            /**
             * Encodes the specified ListedGuard message. Does not implicitly {@link mokv.v1.ListedGuard.verify|verify} messages.
             * @param message ListedGuard message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListedGuard, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListedGuard message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListedGuard
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListedGuard;
        }

        /** Properties of a SetGuardRequest. */
        interface ISetGuardRequest {

            /** SetGuardRequest name */
            name?: (string|null);

            /** SetGuardRequest quotaBytes */
            quotaBytes?: (number|null);

            /** SetGuardRequest schema */
            schema?: (string|null);

            /** SetGuardRequest format */
            format?: (string|null);

            /** SetGuardRequest secret */
            secret?: (boolean|null);

            /** SetGuardRequest force */
            force?: (boolean|null);

            /** SetGuardRequest dryRun */
            dryRun?: (boolean|null);
        }

        /** Represents a SetGuardRequest. */
        class SetGuardRequest {

            /**
             * Constructs a new SetGuardRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetGuardRequest);

            /** SetGuardRequest name. */
            name: string;

            /** SetGuardRequest quotaBytes. */
            quotaBytes?: (number|null);

            /** SetGuardRequest schema. */
            schema?: (string|null);

            /** SetGuardRequest format. */
            format: string;

            /** SetGuardRequest secret. */
            secret?: (boolean|null);

            /** SetGuardRequest force. */
            force: boolean;

            /** SetGuardRequest dryRun. */
            dryRun: boolean;

            /**
             * Creates a new SetGuardRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetGuardRequest instance
             */
            static create(properties?: mokv.v1.ISetGuardRequest): mokv.v1.SetGuardRequest;

            /**
             * Encodes the specified SetGuardRequest message. Does not implicitly {@link mokv.v1.SetGuardRequest.verify|verify} messages.
             * @param message SetGuardRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetGuardRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetGuardRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetGuardRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetGuardRequest;
        }

        /** Properties of a SetGuardResponse. */
        interface ISetGuardResponse {

            /** SetGuardResponse guard */
            guard?: (mokv.v1.IListedGuard|null);

            /** SetGuardResponse invalidKeys */
            invalidKeys?: (number|null);

            /** SetGuardResponse failures */
            failures?: (mokv.v1.ISchemaFailure[]|null);
        }

        /** Represents a SetGuardResponse. */
        class SetGuardResponse {

            /**
             * Constructs a new SetGuardResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetGuardResponse);

            /** SetGuardResponse guard. */
            guard?: (mokv.v1.IListedGuard|null);

            /** SetGuardResponse invalidKeys. */
            invalidKeys: number;

            /** SetGuardResponse failures. */
            failures: mokv.v1.ISchemaFailure[];

            /**
             * Creates a new SetGuardResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetGuardResponse instance
             */
            static create(properties?: mokv.v1.ISetGuardResponse): mokv.v1.SetGuardResponse;

            /**
             * Encodes the specified SetGuardResponse message. Does not implicitly {@link mokv.v1.SetGuardResponse.verify|verify} messages.
             * @param message SetGuardResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetGuardResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetGuardResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetGuardResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetGuardResponse;
        }

        /** Properties of a SchemaFailure. */
        interface ISchemaFailure {

            /** SchemaFailure key */
            key?: (string|null);

            /** SchemaFailure problem */
            problem?: (string|null);
        }

        /** Represents a SchemaFailure. */
        class SchemaFailure {

            /**
             * Constructs a new SchemaFailure.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISchemaFailure);

            /** SchemaFailure key. */
            key: string;

            /** SchemaFailure problem. */
            problem: string;

            /**
             * Creates a new SchemaFailure instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SchemaFailure instance
             */
            static create(properties?: mokv.v1.ISchemaFailure): mokv.v1.SchemaFailure;

            /**
             * Encodes the specified SchemaFailure message. Does not implicitly {@link mokv.v1.SchemaFailure.verify|verify} messages.
             * @param message SchemaFailure message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISchemaFailure, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SchemaFailure message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SchemaFailure
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SchemaFailure;
        }

        /** Properties of a StatusRequest. */
        interface IStatusRequest {

            /** StatusRequest ofLeader */
            ofLeader?: (boolean|null);

            /** StatusRequest ofMember */
            ofMember?: (string|null);
        }

        /** Represents a StatusRequest. */
        class StatusRequest {

            /**
             * Constructs a new StatusRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStatusRequest);

            /** StatusRequest ofLeader. */
            ofLeader: boolean;

            /** StatusRequest ofMember. */
            ofMember?: (string|null);

            /**
             * Creates a new StatusRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StatusRequest instance
             */
            static create(properties?: mokv.v1.IStatusRequest): mokv.v1.StatusRequest;

            /**
             * Encodes the specified StatusRequest message. Does not implicitly {@link mokv.v1.StatusRequest.verify|verify} messages.
             * @param message StatusRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStatusRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatusRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StatusRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StatusRequest;
        }

        /** Properties of a StatusResponse. */
        interface IStatusResponse {

            /** StatusResponse nodeId */
            nodeId?: (string|null);

            /** StatusResponse version */
            version?: (string|null);

            /** StatusResponse role */
            role?: (string|null);

            /** StatusResponse leaderId */
            leaderId?: (string|null);

            /** StatusResponse leaderAddr */
            leaderAddr?: (string|null);

            /** StatusResponse term */
            term?: (number|null);

            /** StatusResponse commitIndex */
            commitIndex?: (number|null);

            /** StatusResponse appliedIndex */
            appliedIndex?: (number|null);

            /** StatusResponse lastIndex */
            lastIndex?: (number|null);

            /** StatusResponse servers */
            servers?: (mokv.v1.IRaftServer[]|null);

            /** StatusResponse revision */
            revision?: (number|null);

            /** StatusResponse keys */
            keys?: (number|null);

            /** StatusResponse storeBytes */
            storeBytes?: (number|null);

            /** StatusResponse logBytes */
            logBytes?: (number|null);

            /** StatusResponse snapshotIndex */
            snapshotIndex?: (number|null);

            /** StatusResponse uptimeMs */
            uptimeMs?: (number|null);

            /** StatusResponse certificateExpiryMs */
            certificateExpiryMs?: (number|null);

            /** StatusResponse configurationIndex */
            configurationIndex?: (number|null);

            /** StatusResponse peers */
            peers?: (mokv.v1.IPeerProgress[]|null);

            /** StatusResponse leaderContactMs */
            leaderContactMs?: (number|null);

            /** StatusResponse ready */
            ready?: (boolean|null);

            /** StatusResponse drained */
            drained?: (boolean|null);

            /** StatusResponse rssBytes */
            rssBytes?: (number|null);

            /** StatusResponse storeBytesMax */
            storeBytesMax?: (number|null);

            /** StatusResponse compactedRevision */
            compactedRevision?: (number|null);

            /** StatusResponse operationsPerSecond */
            operationsPerSecond?: (number|null);

            /** StatusResponse clusterId */
            clusterId?: (string|null);

            /** StatusResponse clusterVersion */
            clusterVersion?: (number|null);

            /** StatusResponse blank */
            blank?: (boolean|null);

            /** StatusResponse accessRules */
            accessRules?: (mokv.v1.IAccessRules|null);

            /** StatusResponse auditFailure */
            auditFailure?: (string|null);

            /** StatusResponse revocations */
            revocations?: (mokv.v1.IRevocationLists|null);

            /** StatusResponse certificates */
            certificates?: (mokv.v1.ICertificateInfo[]|null);

            /** StatusResponse tlsFiles */
            tlsFiles?: (mokv.v1.ITlsFiles[]|null);

            /** StatusResponse backup */
            backup?: (mokv.v1.IBackupStatus|null);

            /** StatusResponse commit */
            commit?: (string|null);

            /** StatusResponse alarms */
            alarms?: (mokv.v1.IAlarm[]|null);

            /** StatusResponse electionTimeoutMs */
            electionTimeoutMs?: (number|null);

            /** StatusResponse ownElectionTimeoutMs */
            ownElectionTimeoutMs?: (number|null);

            /** StatusResponse behind */
            behind?: (boolean|null);

            /** StatusResponse lagMs */
            lagMs?: (number|null);

            /** StatusResponse wallClockMs */
            wallClockMs?: (number|null);

            /** StatusResponse storeClockMs */
            storeClockMs?: (number|null);

            /** StatusResponse memory */
            memory?: (mokv.v1.IMemoryUsage|null);

            /** StatusResponse clients */
            clients?: (mokv.v1.IClientUsage|null);

            /** StatusResponse notReadyReason */
            notReadyReason?: (string|null);

            /** StatusResponse gossipKeys */
            gossipKeys?: (mokv.v1.IGossipKeys|null);

            /** StatusResponse clusterVersionMax */
            clusterVersionMax?: (number|null);

            /** StatusResponse managed */
            managed?: (boolean|null);

            /** StatusResponse uncoveredHost */
            uncoveredHost?: (string|null);

            /** StatusResponse nodeVersion */
            nodeVersion?: (string|null);

            /** StatusResponse backupCoverage */
            backupCoverage?: (mokv.v1.IBackupCoverage|null);

            /** StatusResponse auditedPrefixes */
            auditedPrefixes?: (mokv.v1.IAuditedPrefixes|null);

            /** StatusResponse caKeyWarning */
            caKeyWarning?: (string|null);

            /** StatusResponse rotation */
            rotation?: (mokv.v1.IRotationProgress|null);

            /** StatusResponse sharedState */
            sharedState?: (mokv.v1.ISharedState|null);

            /** StatusResponse lookups */
            lookups?: (mokv.v1.ILookups|null);

            /** StatusResponse versionHold */
            versionHold?: (mokv.v1.IVersionHold|null);

            /** StatusResponse space */
            space?: (mokv.v1.ISpaceUsage|null);

            /** StatusResponse diskBytes */
            diskBytes?: (number|null);

            /** StatusResponse diskFreeBytes */
            diskFreeBytes?: (number|null);
        }

        /** Represents a StatusResponse. */
        class StatusResponse {

            /**
             * Constructs a new StatusResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStatusResponse);

            /** StatusResponse nodeId. */
            nodeId: string;

            /** StatusResponse version. */
            version: string;

            /** StatusResponse role. */
            role: string;

            /** StatusResponse leaderId. */
            leaderId: string;

            /** StatusResponse leaderAddr. */
            leaderAddr: string;

            /** StatusResponse term. */
            term: number;

            /** StatusResponse commitIndex. */
            commitIndex: number;

            /** StatusResponse appliedIndex. */
            appliedIndex: number;

            /** StatusResponse lastIndex. */
            lastIndex: number;

            /** StatusResponse servers. */
            servers: mokv.v1.IRaftServer[];

            /** StatusResponse revision. */
            revision: number;

            /** StatusResponse keys. */
            keys: number;

            /** StatusResponse storeBytes. */
            storeBytes: number;

            /** StatusResponse logBytes. */
            logBytes: number;

            /** StatusResponse snapshotIndex. */
            snapshotIndex: number;

            /** StatusResponse uptimeMs. */
            uptimeMs: number;

            /** StatusResponse certificateExpiryMs. */
            certificateExpiryMs: number;

            /** StatusResponse configurationIndex. */
            configurationIndex: number;

            /** StatusResponse peers. */
            peers: mokv.v1.IPeerProgress[];

            /** StatusResponse leaderContactMs. */
            leaderContactMs?: (number|null);

            /** StatusResponse ready. */
            ready: boolean;

            /** StatusResponse drained. */
            drained: boolean;

            /** StatusResponse rssBytes. */
            rssBytes: number;

            /** StatusResponse storeBytesMax. */
            storeBytesMax: number;

            /** StatusResponse compactedRevision. */
            compactedRevision: number;

            /** StatusResponse operationsPerSecond. */
            operationsPerSecond: number;

            /** StatusResponse clusterId. */
            clusterId: string;

            /** StatusResponse clusterVersion. */
            clusterVersion: number;

            /** StatusResponse blank. */
            blank: boolean;

            /** StatusResponse accessRules. */
            accessRules?: (mokv.v1.IAccessRules|null);

            /** StatusResponse auditFailure. */
            auditFailure: string;

            /** StatusResponse revocations. */
            revocations?: (mokv.v1.IRevocationLists|null);

            /** StatusResponse certificates. */
            certificates: mokv.v1.ICertificateInfo[];

            /** StatusResponse tlsFiles. */
            tlsFiles: mokv.v1.ITlsFiles[];

            /** StatusResponse backup. */
            backup?: (mokv.v1.IBackupStatus|null);

            /** StatusResponse commit. */
            commit: string;

            /** StatusResponse alarms. */
            alarms: mokv.v1.IAlarm[];

            /** StatusResponse electionTimeoutMs. */
            electionTimeoutMs: number;

            /** StatusResponse ownElectionTimeoutMs. */
            ownElectionTimeoutMs: number;

            /** StatusResponse behind. */
            behind?: (boolean|null);

            /** StatusResponse lagMs. */
            lagMs?: (number|null);

            /** StatusResponse wallClockMs. */
            wallClockMs?: (number|null);

            /** StatusResponse storeClockMs. */
            storeClockMs?: (number|null);

            /** StatusResponse memory. */
            memory?: (mokv.v1.IMemoryUsage|null);

            /** StatusResponse clients. */
            clients?: (mokv.v1.IClientUsage|null);

            /** StatusResponse notReadyReason. */
            notReadyReason?: (string|null);

            /** StatusResponse gossipKeys. */
            gossipKeys?: (mokv.v1.IGossipKeys|null);

            /** StatusResponse clusterVersionMax. */
            clusterVersionMax?: (number|null);

            /** StatusResponse managed. */
            managed?: (boolean|null);

            /** StatusResponse uncoveredHost. */
            uncoveredHost: string;

            /** StatusResponse nodeVersion. */
            nodeVersion?: (string|null);

            /** StatusResponse backupCoverage. */
            backupCoverage?: (mokv.v1.IBackupCoverage|null);

            /** StatusResponse auditedPrefixes. */
            auditedPrefixes?: (mokv.v1.IAuditedPrefixes|null);

            /** StatusResponse caKeyWarning. */
            caKeyWarning?: (string|null);

            /** StatusResponse rotation. */
            rotation?: (mokv.v1.IRotationProgress|null);

            /** StatusResponse sharedState. */
            sharedState?: (mokv.v1.ISharedState|null);

            /** StatusResponse lookups. */
            lookups?: (mokv.v1.ILookups|null);

            /** StatusResponse versionHold. */
            versionHold?: (mokv.v1.IVersionHold|null);

            /** StatusResponse space. */
            space?: (mokv.v1.ISpaceUsage|null);

            /** StatusResponse diskBytes. */
            diskBytes: number;

            /** StatusResponse diskFreeBytes. */
            diskFreeBytes: number;

            /**
             * Creates a new StatusResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StatusResponse instance
             */
            static create(properties?: mokv.v1.IStatusResponse): mokv.v1.StatusResponse;

            /**
             * Encodes the specified StatusResponse message. Does not implicitly {@link mokv.v1.StatusResponse.verify|verify} messages.
             * @param message StatusResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStatusResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatusResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StatusResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StatusResponse;
        }

        /** Properties of a SpaceUsage. */
        interface ISpaceUsage {

            /** SpaceUsage fullestQuotas */
            fullestQuotas?: (mokv.v1.IFolderUsage[]|null);

            /** SpaceUsage moreQuotas */
            moreQuotas?: (number|null);

            /** SpaceUsage largestFolders */
            largestFolders?: (mokv.v1.IFolderUsage[]|null);
        }

        /** Represents a SpaceUsage. */
        class SpaceUsage {

            /**
             * Constructs a new SpaceUsage.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISpaceUsage);

            /** SpaceUsage fullestQuotas. */
            fullestQuotas: mokv.v1.IFolderUsage[];

            /** SpaceUsage moreQuotas. */
            moreQuotas: number;

            /** SpaceUsage largestFolders. */
            largestFolders: mokv.v1.IFolderUsage[];

            /**
             * Creates a new SpaceUsage instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SpaceUsage instance
             */
            static create(properties?: mokv.v1.ISpaceUsage): mokv.v1.SpaceUsage;

            /**
             * Encodes the specified SpaceUsage message. Does not implicitly {@link mokv.v1.SpaceUsage.verify|verify} messages.
             * @param message SpaceUsage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISpaceUsage, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SpaceUsage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SpaceUsage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SpaceUsage;
        }

        /** Properties of a FolderUsage. */
        interface IFolderUsage {

            /** FolderUsage prefix */
            prefix?: (string|null);

            /** FolderUsage usedBytes */
            usedBytes?: (number|null);

            /** FolderUsage quotaBytes */
            quotaBytes?: (number|null);

            /** FolderUsage retainedBytes */
            retainedBytes?: (number|null);
        }

        /** Represents a FolderUsage. */
        class FolderUsage {

            /**
             * Constructs a new FolderUsage.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IFolderUsage);

            /** FolderUsage prefix. */
            prefix: string;

            /** FolderUsage usedBytes. */
            usedBytes: number;

            /** FolderUsage quotaBytes. */
            quotaBytes: number;

            /** FolderUsage retainedBytes. */
            retainedBytes: number;

            /**
             * Creates a new FolderUsage instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FolderUsage instance
             */
            static create(properties?: mokv.v1.IFolderUsage): mokv.v1.FolderUsage;

            /**
             * Encodes the specified FolderUsage message. Does not implicitly {@link mokv.v1.FolderUsage.verify|verify} messages.
             * @param message FolderUsage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IFolderUsage, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FolderUsage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FolderUsage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.FolderUsage;
        }

        /** Properties of a VersionHold. */
        interface IVersionHold {

            /** VersionHold members */
            members?: (string[]|null);

            /** VersionHold release */
            release?: (string|null);
        }

        /** Represents a VersionHold. */
        class VersionHold {

            /**
             * Constructs a new VersionHold.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IVersionHold);

            /** VersionHold members. */
            members: string[];

            /** VersionHold release. */
            release: string;

            /**
             * Creates a new VersionHold instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VersionHold instance
             */
            static create(properties?: mokv.v1.IVersionHold): mokv.v1.VersionHold;

            /**
             * Encodes the specified VersionHold message. Does not implicitly {@link mokv.v1.VersionHold.verify|verify} messages.
             * @param message VersionHold message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IVersionHold, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VersionHold message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns VersionHold
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.VersionHold;
        }

        /** Properties of a Lookups. */
        interface ILookups {

            /** Lookups failed */
            failed?: (mokv.v1.IFailedLookup[]|null);
        }

        /** Represents a Lookups. */
        class Lookups {

            /**
             * Constructs a new Lookups.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ILookups);

            /** Lookups failed. */
            failed: mokv.v1.IFailedLookup[];

            /**
             * Creates a new Lookups instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Lookups instance
             */
            static create(properties?: mokv.v1.ILookups): mokv.v1.Lookups;

            /**
             * Encodes the specified Lookups message. Does not implicitly {@link mokv.v1.Lookups.verify|verify} messages.
             * @param message Lookups message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ILookups, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Lookups message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Lookups
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Lookups;
        }

        /** Properties of a FailedLookup. */
        interface IFailedLookup {

            /** FailedLookup host */
            host?: (string|null);

            /** FailedLookup reason */
            reason?: (string|null);
        }

        /** Represents a FailedLookup. */
        class FailedLookup {

            /**
             * Constructs a new FailedLookup.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IFailedLookup);

            /** FailedLookup host. */
            host: string;

            /** FailedLookup reason. */
            reason: string;

            /**
             * Creates a new FailedLookup instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FailedLookup instance
             */
            static create(properties?: mokv.v1.IFailedLookup): mokv.v1.FailedLookup;

            /**
             * Encodes the specified FailedLookup message. Does not implicitly {@link mokv.v1.FailedLookup.verify|verify} messages.
             * @param message FailedLookup message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IFailedLookup, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FailedLookup message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FailedLookup
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.FailedLookup;
        }

        /** Properties of a SharedState. */
        interface ISharedState {

            /** SharedState policy */
            policy?: (mokv.v1.SharedState.ICopy|null);

            /** SharedState gossipKeys */
            gossipKeys?: (mokv.v1.SharedState.ICopy|null);
        }

        /** Represents a SharedState. */
        class SharedState {

            /**
             * Constructs a new SharedState.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISharedState);

            /** SharedState policy. */
            policy?: (mokv.v1.SharedState.ICopy|null);

            /** SharedState gossipKeys. */
            gossipKeys?: (mokv.v1.SharedState.ICopy|null);

            /**
             * Creates a new SharedState instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SharedState instance
             */
            static create(properties?: mokv.v1.ISharedState): mokv.v1.SharedState;

            /**
             * Encodes the specified SharedState message. Does not implicitly {@link mokv.v1.SharedState.verify|verify} messages.
             * @param message SharedState message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISharedState, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SharedState message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SharedState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SharedState;
        }

        namespace SharedState {

            /** Properties of a Copy. */
            interface ICopy {

                /** Copy state */
                state?: (string|null);

                /** Copy version */
                version?: (number|null);
            }

            /** Represents a Copy. */
            class Copy {

                /**
                 * Constructs a new Copy.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.SharedState.ICopy);

                /** Copy state. */
                state: string;

                /** Copy version. */
                version: number;

                /**
                 * Creates a new Copy instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Copy instance
                 */
                static create(properties?: mokv.v1.SharedState.ICopy): mokv.v1.SharedState.Copy;

                /**
                 * Encodes the specified Copy message. Does not implicitly {@link mokv.v1.SharedState.Copy.verify|verify} messages.
                 * @param message Copy message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.SharedState.ICopy, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Copy message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Copy
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SharedState.Copy;
            }
        }

        /** Properties of a RotationProgress. */
        interface IRotationProgress {

            /** RotationProgress step */
            step?: (string|null);

            /** RotationProgress newFingerprint */
            newFingerprint?: (string|null);

            /** RotationProgress failure */
            failure?: (string|null);
        }

        /** Represents a RotationProgress. */
        class RotationProgress {

            /**
             * Constructs a new RotationProgress.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRotationProgress);

            /** RotationProgress step. */
            step: string;

            /** RotationProgress newFingerprint. */
            newFingerprint: string;

            /** RotationProgress failure. */
            failure: string;

            /**
             * Creates a new RotationProgress instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RotationProgress instance
             */
            static create(properties?: mokv.v1.IRotationProgress): mokv.v1.RotationProgress;

            /**
             * Encodes the specified RotationProgress message. Does not implicitly {@link mokv.v1.RotationProgress.verify|verify} messages.
             * @param message RotationProgress message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRotationProgress, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RotationProgress message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RotationProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RotationProgress;
        }

        /** Properties of a GossipKeys. */
        interface IGossipKeys {

            /** GossipKeys fingerprints */
            fingerprints?: (string[]|null);
        }

        /** Represents a GossipKeys. */
        class GossipKeys {

            /**
             * Constructs a new GossipKeys.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGossipKeys);

            /** GossipKeys fingerprints. */
            fingerprints: string[];

            /**
             * Creates a new GossipKeys instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GossipKeys instance
             */
            static create(properties?: mokv.v1.IGossipKeys): mokv.v1.GossipKeys;

            /**
             * Encodes the specified GossipKeys message. Does not implicitly {@link mokv.v1.GossipKeys.verify|verify} messages.
             * @param message GossipKeys message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGossipKeys, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GossipKeys message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GossipKeys
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GossipKeys;
        }

        /** Properties of a MemoryUsage. */
        interface IMemoryUsage {

            /** MemoryUsage poolBytes */
            poolBytes?: (number|null);

            /** MemoryUsage consumers */
            consumers?: (mokv.v1.IMemoryConsumer[]|null);

            /** MemoryUsage queues */
            queues?: (mokv.v1.ICallQueue[]|null);

            /** MemoryUsage clientRejections */
            clientRejections?: (number|null);

            /** MemoryUsage cancelledReaders */
            cancelledReaders?: (number|null);

            /** MemoryUsage applyPausedMs */
            applyPausedMs?: (number|null);
        }

        /** Represents a MemoryUsage. */
        class MemoryUsage {

            /**
             * Constructs a new MemoryUsage.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IMemoryUsage);

            /** MemoryUsage poolBytes. */
            poolBytes: number;

            /** MemoryUsage consumers. */
            consumers: mokv.v1.IMemoryConsumer[];

            /** MemoryUsage queues. */
            queues: mokv.v1.ICallQueue[];

            /** MemoryUsage clientRejections. */
            clientRejections: number;

            /** MemoryUsage cancelledReaders. */
            cancelledReaders: number;

            /** MemoryUsage applyPausedMs. */
            applyPausedMs: number;

            /**
             * Creates a new MemoryUsage instance using the specified properties.
             * @param [properties] Properties to set
             * @returns MemoryUsage instance
             */
            static create(properties?: mokv.v1.IMemoryUsage): mokv.v1.MemoryUsage;

            /**
             * Encodes the specified MemoryUsage message. Does not implicitly {@link mokv.v1.MemoryUsage.verify|verify} messages.
             * @param message MemoryUsage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IMemoryUsage, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemoryUsage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MemoryUsage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.MemoryUsage;
        }

        /** Properties of a MemoryConsumer. */
        interface IMemoryConsumer {

            /** MemoryConsumer name */
            name?: (string|null);

            /** MemoryConsumer usedBytes */
            usedBytes?: (number|null);

            /** MemoryConsumer limitBytes */
            limitBytes?: (number|null);
        }

        /** Represents a MemoryConsumer. */
        class MemoryConsumer {

            /**
             * Constructs a new MemoryConsumer.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IMemoryConsumer);

            /** MemoryConsumer name. */
            name: string;

            /** MemoryConsumer usedBytes. */
            usedBytes: number;

            /** MemoryConsumer limitBytes. */
            limitBytes: number;

            /**
             * Creates a new MemoryConsumer instance using the specified properties.
             * @param [properties] Properties to set
             * @returns MemoryConsumer instance
             */
            static create(properties?: mokv.v1.IMemoryConsumer): mokv.v1.MemoryConsumer;

            /**
             * Encodes the specified MemoryConsumer message. Does not implicitly {@link mokv.v1.MemoryConsumer.verify|verify} messages.
             * @param message MemoryConsumer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IMemoryConsumer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemoryConsumer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MemoryConsumer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.MemoryConsumer;
        }

        /** Properties of a CallQueue. */
        interface ICallQueue {

            /** CallQueue name */
            name?: (string|null);

            /** CallQueue usedBytes */
            usedBytes?: (number|null);

            /** CallQueue waiting */
            waiting?: (number|null);

            /** CallQueue rejections */
            rejections?: (number|null);

            /** CallQueue stalls */
            stalls?: (number|null);
        }

        /** Represents a CallQueue. */
        class CallQueue {

            /**
             * Constructs a new CallQueue.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICallQueue);

            /** CallQueue name. */
            name: string;

            /** CallQueue usedBytes. */
            usedBytes: number;

            /** CallQueue waiting. */
            waiting: number;

            /** CallQueue rejections. */
            rejections: number;

            /** CallQueue stalls. */
            stalls: number;

            /**
             * Creates a new CallQueue instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CallQueue instance
             */
            static create(properties?: mokv.v1.ICallQueue): mokv.v1.CallQueue;

            /**
             * Encodes the specified CallQueue message. Does not implicitly {@link mokv.v1.CallQueue.verify|verify} messages.
             * @param message CallQueue message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICallQueue, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CallQueue message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CallQueue
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CallQueue;
        }

        /** Properties of a ClientUsage. */
        interface IClientUsage {

            /** ClientUsage connections */
            connections?: (number|null);

            /** ClientUsage streams */
            streams?: (number|null);

            /** ClientUsage watches */
            watches?: (number|null);

            /** ClientUsage leases */
            leases?: (number|null);

            /** ClientUsage pendingWrites */
            pendingWrites?: (number|null);
        }

        /** Represents a ClientUsage. */
        class ClientUsage {

            /**
             * Constructs a new ClientUsage.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IClientUsage);

            /** ClientUsage connections. */
            connections: number;

            /** ClientUsage streams. */
            streams: number;

            /** ClientUsage watches. */
            watches: number;

            /** ClientUsage leases. */
            leases: number;

            /** ClientUsage pendingWrites. */
            pendingWrites: number;

            /**
             * Creates a new ClientUsage instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ClientUsage instance
             */
            static create(properties?: mokv.v1.IClientUsage): mokv.v1.ClientUsage;

            /**
             * Encodes the specified ClientUsage message. Does not implicitly {@link mokv.v1.ClientUsage.verify|verify} messages.
             * @param message ClientUsage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IClientUsage, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientUsage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClientUsage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ClientUsage;
        }

        /** Properties of an Alarm. */
        interface IAlarm {

            /** Alarm kind */
            kind?: (string|null);

            /** Alarm subject */
            subject?: (string|null);

            /** Alarm severity */
            severity?: (string|null);

            /** Alarm message */
            message?: (string|null);

            /** Alarm remedy */
            remedy?: (string|null);

            /** Alarm sinceMs */
            sinceMs?: (number|null);
        }

        /** Represents an Alarm. */
        class Alarm {

            /**
             * Constructs a new Alarm.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IAlarm);

            /** Alarm kind. */
            kind: string;

            /** Alarm subject. */
            subject: string;

            /** Alarm severity. */
            severity: string;

            /** Alarm message. */
            message: string;

            /** Alarm remedy. */
            remedy: string;

            /** Alarm sinceMs. */
            sinceMs: number;

            /**
             * Creates a new Alarm instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Alarm instance
             */
            static create(properties?: mokv.v1.IAlarm): mokv.v1.Alarm;

            /**
             * Encodes the specified Alarm message. Does not implicitly {@link mokv.v1.Alarm.verify|verify} messages.
             * @param message Alarm message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IAlarm, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Alarm message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Alarm
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Alarm;
        }

        /** Properties of a BackupStatus. */
        interface IBackupStatus {

            /** BackupStatus intervalMs */
            intervalMs?: (number|null);

            /** BackupStatus lastSuccessMs */
            lastSuccessMs?: (number|null);

            /** BackupStatus lastSuccessNode */
            lastSuccessNode?: (string|null);

            /** BackupStatus failure */
            failure?: (string|null);

            /** BackupStatus failingNodes */
            failingNodes?: (string[]|null);
        }

        /** Represents a BackupStatus. */
        class BackupStatus {

            /**
             * Constructs a new BackupStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IBackupStatus);

            /** BackupStatus intervalMs. */
            intervalMs: number;

            /** BackupStatus lastSuccessMs. */
            lastSuccessMs: number;

            /** BackupStatus lastSuccessNode. */
            lastSuccessNode: string;

            /** BackupStatus failure. */
            failure: string;

            /** BackupStatus failingNodes. */
            failingNodes: string[];

            /**
             * Creates a new BackupStatus instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BackupStatus instance
             */
            static create(properties?: mokv.v1.IBackupStatus): mokv.v1.BackupStatus;

            /**
             * Encodes the specified BackupStatus message. Does not implicitly {@link mokv.v1.BackupStatus.verify|verify} messages.
             * @param message BackupStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IBackupStatus, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BackupStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.BackupStatus;
        }

        /** Properties of a BackupCoverage. */
        interface IBackupCoverage {

            /** BackupCoverage members */
            members?: (mokv.v1.IBackupMember[]|null);

            /** BackupCoverage dismissed */
            dismissed?: (boolean|null);

            /** BackupCoverage restored */
            restored?: (boolean|null);
        }

        /** Represents a BackupCoverage. */
        class BackupCoverage {

            /**
             * Constructs a new BackupCoverage.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IBackupCoverage);

            /** BackupCoverage members. */
            members: mokv.v1.IBackupMember[];

            /** BackupCoverage dismissed. */
            dismissed: boolean;

            /** BackupCoverage restored. */
            restored: boolean;

            /**
             * Creates a new BackupCoverage instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BackupCoverage instance
             */
            static create(properties?: mokv.v1.IBackupCoverage): mokv.v1.BackupCoverage;

            /**
             * Encodes the specified BackupCoverage message. Does not implicitly {@link mokv.v1.BackupCoverage.verify|verify} messages.
             * @param message BackupCoverage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IBackupCoverage, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupCoverage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BackupCoverage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.BackupCoverage;
        }

        /** Properties of a BackupMember. */
        interface IBackupMember {

            /** BackupMember id */
            id?: (string|null);

            /** BackupMember settings */
            settings?: (string[]|null);
        }

        /** Represents a BackupMember. */
        class BackupMember {

            /**
             * Constructs a new BackupMember.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IBackupMember);

            /** BackupMember id. */
            id: string;

            /** BackupMember settings. */
            settings: string[];

            /**
             * Creates a new BackupMember instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BackupMember instance
             */
            static create(properties?: mokv.v1.IBackupMember): mokv.v1.BackupMember;

            /**
             * Encodes the specified BackupMember message. Does not implicitly {@link mokv.v1.BackupMember.verify|verify} messages.
             * @param message BackupMember message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IBackupMember, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupMember message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BackupMember
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.BackupMember;
        }

        /** Properties of an AuditedPrefixes. */
        interface IAuditedPrefixes {

            /** AuditedPrefixes reads */
            reads?: (string[]|null);

            /** AuditedPrefixes writes */
            writes?: (string[]|null);
        }

        /** Represents an AuditedPrefixes. */
        class AuditedPrefixes {

            /**
             * Constructs a new AuditedPrefixes.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IAuditedPrefixes);

            /** AuditedPrefixes reads. */
            reads: string[];

            /** AuditedPrefixes writes. */
            writes: string[];

            /**
             * Creates a new AuditedPrefixes instance using the specified properties.
             * @param [properties] Properties to set
             * @returns AuditedPrefixes instance
             */
            static create(properties?: mokv.v1.IAuditedPrefixes): mokv.v1.AuditedPrefixes;

            /**
             * Encodes the specified AuditedPrefixes message. Does not implicitly {@link mokv.v1.AuditedPrefixes.verify|verify} messages.
             * @param message AuditedPrefixes message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IAuditedPrefixes, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AuditedPrefixes message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AuditedPrefixes
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.AuditedPrefixes;
        }

        /** Properties of a TlsFiles. */
        interface ITlsFiles {

            /** TlsFiles use */
            use?: (string|null);

            /** TlsFiles refusal */
            refusal?: (string|null);

            /** TlsFiles authorities */
            authorities?: (string[]|null);

            /** TlsFiles issuer */
            issuer?: (string|null);
        }

        /** Represents a TlsFiles. */
        class TlsFiles {

            /**
             * Constructs a new TlsFiles.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITlsFiles);

            /** TlsFiles use. */
            use: string;

            /** TlsFiles refusal. */
            refusal: string;

            /** TlsFiles authorities. */
            authorities: string[];

            /** TlsFiles issuer. */
            issuer: string;

            /**
             * Creates a new TlsFiles instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TlsFiles instance
             */
            static create(properties?: mokv.v1.ITlsFiles): mokv.v1.TlsFiles;

            /**
             * Encodes the specified TlsFiles message. Does not implicitly {@link mokv.v1.TlsFiles.verify|verify} messages.
             * @param message TlsFiles message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITlsFiles, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TlsFiles message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TlsFiles
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TlsFiles;
        }

        /** Properties of a RevocationLists. */
        interface IRevocationLists {

            /** RevocationLists digest */
            digest?: (string|null);

            /** RevocationLists dueMs */
            dueMs?: (number|null);

            /** RevocationLists refusal */
            refusal?: (string|null);
        }

        /** Represents a RevocationLists. */
        class RevocationLists {

            /**
             * Constructs a new RevocationLists.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevocationLists);

            /** RevocationLists digest. */
            digest: string;

            /** RevocationLists dueMs. */
            dueMs: number;

            /** RevocationLists refusal. */
            refusal: string;

            /**
             * Creates a new RevocationLists instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevocationLists instance
             */
            static create(properties?: mokv.v1.IRevocationLists): mokv.v1.RevocationLists;

            /**
             * Encodes the specified RevocationLists message. Does not implicitly {@link mokv.v1.RevocationLists.verify|verify} messages.
             * @param message RevocationLists message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevocationLists, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevocationLists message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevocationLists
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevocationLists;
        }

        /** Properties of an AccessRules. */
        interface IAccessRules {

            /** AccessRules digest */
            digest?: (string|null);

            /** AccessRules refusal */
            refusal?: (string|null);

            /** AccessRules hasAdmin */
            hasAdmin?: (boolean|null);
        }

        /** Represents an AccessRules. */
        class AccessRules {

            /**
             * Constructs a new AccessRules.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IAccessRules);

            /** AccessRules digest. */
            digest: string;

            /** AccessRules refusal. */
            refusal: string;

            /** AccessRules hasAdmin. */
            hasAdmin: boolean;

            /**
             * Creates a new AccessRules instance using the specified properties.
             * @param [properties] Properties to set
             * @returns AccessRules instance
             */
            static create(properties?: mokv.v1.IAccessRules): mokv.v1.AccessRules;

            /**
             * Encodes the specified AccessRules message. Does not implicitly {@link mokv.v1.AccessRules.verify|verify} messages.
             * @param message AccessRules message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IAccessRules, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AccessRules message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AccessRules
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.AccessRules;
        }

        /** Properties of a PeerProgress. */
        interface IPeerProgress {

            /** PeerProgress id */
            id?: (string|null);

            /** PeerProgress state */
            state?: (string|null);

            /** PeerProgress matchIndex */
            matchIndex?: (number|null);

            /** PeerProgress nextIndex */
            nextIndex?: (number|null);

            /** PeerProgress inFlight */
            inFlight?: (number|null);

            /** PeerProgress lastContactMs */
            lastContactMs?: (number|null);

            /** PeerProgress withholdsVote */
            withholdsVote?: (boolean|null);

            /** PeerProgress behind */
            behind?: (boolean|null);

            /** PeerProgress lagMs */
            lagMs?: (number|null);
        }

        /** Represents a PeerProgress. */
        class PeerProgress {

            /**
             * Constructs a new PeerProgress.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPeerProgress);

            /** PeerProgress id. */
            id: string;

            /** PeerProgress state. */
            state: string;

            /** PeerProgress matchIndex. */
            matchIndex: number;

            /** PeerProgress nextIndex. */
            nextIndex: number;

            /** PeerProgress inFlight. */
            inFlight: number;

            /** PeerProgress lastContactMs. */
            lastContactMs?: (number|null);

            /** PeerProgress withholdsVote. */
            withholdsVote: boolean;

            /** PeerProgress behind. */
            behind?: (boolean|null);

            /** PeerProgress lagMs. */
            lagMs?: (number|null);

            /**
             * Creates a new PeerProgress instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PeerProgress instance
             */
            static create(properties?: mokv.v1.IPeerProgress): mokv.v1.PeerProgress;

            /**
             * Encodes the specified PeerProgress message. Does not implicitly {@link mokv.v1.PeerProgress.verify|verify} messages.
             * @param message PeerProgress message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPeerProgress, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PeerProgress message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PeerProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PeerProgress;
        }

        /** Properties of a RaftServer. */
        interface IRaftServer {

            /** RaftServer id */
            id?: (string|null);

            /** RaftServer addr */
            addr?: (string|null);

            /** RaftServer voter */
            voter?: (boolean|null);

            /** RaftServer clientAddr */
            clientAddr?: (string|null);

            /** RaftServer state */
            state?: (string|null);

            /** RaftServer awaitsPromotion */
            awaitsPromotion?: (boolean|null);
        }

        /** Represents a RaftServer. */
        class RaftServer {

            /**
             * Constructs a new RaftServer.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRaftServer);

            /** RaftServer id. */
            id: string;

            /** RaftServer addr. */
            addr: string;

            /** RaftServer voter. */
            voter: boolean;

            /** RaftServer clientAddr. */
            clientAddr: string;

            /** RaftServer state. */
            state?: (string|null);

            /** RaftServer awaitsPromotion. */
            awaitsPromotion?: (boolean|null);

            /**
             * Creates a new RaftServer instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RaftServer instance
             */
            static create(properties?: mokv.v1.IRaftServer): mokv.v1.RaftServer;

            /**
             * Encodes the specified RaftServer message. Does not implicitly {@link mokv.v1.RaftServer.verify|verify} messages.
             * @param message RaftServer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRaftServer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftServer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RaftServer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RaftServer;
        }

        /** Properties of an AddMemberRequest. */
        interface IAddMemberRequest {

            /** AddMemberRequest id */
            id?: (string|null);

            /** AddMemberRequest addr */
            addr?: (string|null);

            /** AddMemberRequest nonVoter */
            nonVoter?: (boolean|null);

            /** AddMemberRequest waitMs */
            waitMs?: (number|null);
        }

        /** Represents an AddMemberRequest. */
        class AddMemberRequest {

            /**
             * Constructs a new AddMemberRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IAddMemberRequest);

            /** AddMemberRequest id. */
            id: string;

            /** AddMemberRequest addr. */
            addr: string;

            /** AddMemberRequest nonVoter. */
            nonVoter: boolean;

            /** AddMemberRequest waitMs. */
            waitMs: number;

            /**
             * Creates a new AddMemberRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns AddMemberRequest instance
             */
            static create(properties?: mokv.v1.IAddMemberRequest): mokv.v1.AddMemberRequest;

            /**
             * Encodes the specified AddMemberRequest message. Does not implicitly {@link mokv.v1.AddMemberRequest.verify|verify} messages.
             * @param message AddMemberRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IAddMemberRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AddMemberRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AddMemberRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.AddMemberRequest;
        }

        /** Properties of an AddMemberResponse. */
        interface IAddMemberResponse {
        }

        /** Represents an AddMemberResponse. */
        class AddMemberResponse {

            /**
             * Constructs a new AddMemberResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IAddMemberResponse);

            /**
             * Creates a new AddMemberResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns AddMemberResponse instance
             */
            static create(properties?: mokv.v1.IAddMemberResponse): mokv.v1.AddMemberResponse;

            /**
             * Encodes the specified AddMemberResponse message. Does not implicitly {@link mokv.v1.AddMemberResponse.verify|verify} messages.
             * @param message AddMemberResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IAddMemberResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AddMemberResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AddMemberResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.AddMemberResponse;
        }

        /** Properties of a PromoteMemberRequest. */
        interface IPromoteMemberRequest {

            /** PromoteMemberRequest id */
            id?: (string|null);
        }

        /** Represents a PromoteMemberRequest. */
        class PromoteMemberRequest {

            /**
             * Constructs a new PromoteMemberRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPromoteMemberRequest);

            /** PromoteMemberRequest id. */
            id: string;

            /**
             * Creates a new PromoteMemberRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PromoteMemberRequest instance
             */
            static create(properties?: mokv.v1.IPromoteMemberRequest): mokv.v1.PromoteMemberRequest;

            /**
             * Encodes the specified PromoteMemberRequest message. Does not implicitly {@link mokv.v1.PromoteMemberRequest.verify|verify} messages.
             * @param message PromoteMemberRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPromoteMemberRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PromoteMemberRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PromoteMemberRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PromoteMemberRequest;
        }

        /** Properties of a PromoteMemberResponse. */
        interface IPromoteMemberResponse {
        }

        /** Represents a PromoteMemberResponse. */
        class PromoteMemberResponse {

            /**
             * Constructs a new PromoteMemberResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPromoteMemberResponse);

            /**
             * Creates a new PromoteMemberResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PromoteMemberResponse instance
             */
            static create(properties?: mokv.v1.IPromoteMemberResponse): mokv.v1.PromoteMemberResponse;

            /**
             * Encodes the specified PromoteMemberResponse message. Does not implicitly {@link mokv.v1.PromoteMemberResponse.verify|verify} messages.
             * @param message PromoteMemberResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPromoteMemberResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PromoteMemberResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PromoteMemberResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PromoteMemberResponse;
        }

        /** Properties of a DemoteMemberRequest. */
        interface IDemoteMemberRequest {

            /** DemoteMemberRequest id */
            id?: (string|null);
        }

        /** Represents a DemoteMemberRequest. */
        class DemoteMemberRequest {

            /**
             * Constructs a new DemoteMemberRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDemoteMemberRequest);

            /** DemoteMemberRequest id. */
            id: string;

            /**
             * Creates a new DemoteMemberRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DemoteMemberRequest instance
             */
            static create(properties?: mokv.v1.IDemoteMemberRequest): mokv.v1.DemoteMemberRequest;

            /**
             * Encodes the specified DemoteMemberRequest message. Does not implicitly {@link mokv.v1.DemoteMemberRequest.verify|verify} messages.
             * @param message DemoteMemberRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDemoteMemberRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DemoteMemberRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DemoteMemberRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DemoteMemberRequest;
        }

        /** Properties of a DemoteMemberResponse. */
        interface IDemoteMemberResponse {
        }

        /** Represents a DemoteMemberResponse. */
        class DemoteMemberResponse {

            /**
             * Constructs a new DemoteMemberResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDemoteMemberResponse);

            /**
             * Creates a new DemoteMemberResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DemoteMemberResponse instance
             */
            static create(properties?: mokv.v1.IDemoteMemberResponse): mokv.v1.DemoteMemberResponse;

            /**
             * Encodes the specified DemoteMemberResponse message. Does not implicitly {@link mokv.v1.DemoteMemberResponse.verify|verify} messages.
             * @param message DemoteMemberResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDemoteMemberResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DemoteMemberResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DemoteMemberResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DemoteMemberResponse;
        }

        /** Properties of a RemoveMemberRequest. */
        interface IRemoveMemberRequest {

            /** RemoveMemberRequest id */
            id?: (string|null);
        }

        /** Represents a RemoveMemberRequest. */
        class RemoveMemberRequest {

            /**
             * Constructs a new RemoveMemberRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRemoveMemberRequest);

            /** RemoveMemberRequest id. */
            id: string;

            /**
             * Creates a new RemoveMemberRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RemoveMemberRequest instance
             */
            static create(properties?: mokv.v1.IRemoveMemberRequest): mokv.v1.RemoveMemberRequest;

            /**
             * Encodes the specified RemoveMemberRequest message. Does not implicitly {@link mokv.v1.RemoveMemberRequest.verify|verify} messages.
             * @param message RemoveMemberRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRemoveMemberRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveMemberRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RemoveMemberRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RemoveMemberRequest;
        }

        /** Properties of a RemoveMemberResponse. */
        interface IRemoveMemberResponse {
        }

        /** Represents a RemoveMemberResponse. */
        class RemoveMemberResponse {

            /**
             * Constructs a new RemoveMemberResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRemoveMemberResponse);

            /**
             * Creates a new RemoveMemberResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RemoveMemberResponse instance
             */
            static create(properties?: mokv.v1.IRemoveMemberResponse): mokv.v1.RemoveMemberResponse;

            /**
             * Encodes the specified RemoveMemberResponse message. Does not implicitly {@link mokv.v1.RemoveMemberResponse.verify|verify} messages.
             * @param message RemoveMemberResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRemoveMemberResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveMemberResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RemoveMemberResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RemoveMemberResponse;
        }

        /** Properties of a TransferLeadershipRequest. */
        interface ITransferLeadershipRequest {

            /** TransferLeadershipRequest targetId */
            targetId?: (string|null);
        }

        /** Represents a TransferLeadershipRequest. */
        class TransferLeadershipRequest {

            /**
             * Constructs a new TransferLeadershipRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITransferLeadershipRequest);

            /** TransferLeadershipRequest targetId. */
            targetId: string;

            /**
             * Creates a new TransferLeadershipRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TransferLeadershipRequest instance
             */
            static create(properties?: mokv.v1.ITransferLeadershipRequest): mokv.v1.TransferLeadershipRequest;

            /**
             * Encodes the specified TransferLeadershipRequest message. Does not implicitly {@link mokv.v1.TransferLeadershipRequest.verify|verify} messages.
             * @param message TransferLeadershipRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITransferLeadershipRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TransferLeadershipRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TransferLeadershipRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TransferLeadershipRequest;
        }

        /** Properties of a TransferLeadershipResponse. */
        interface ITransferLeadershipResponse {

            /** TransferLeadershipResponse leaderId */
            leaderId?: (string|null);
        }

        /** Represents a TransferLeadershipResponse. */
        class TransferLeadershipResponse {

            /**
             * Constructs a new TransferLeadershipResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITransferLeadershipResponse);

            /** TransferLeadershipResponse leaderId. */
            leaderId: string;

            /**
             * Creates a new TransferLeadershipResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TransferLeadershipResponse instance
             */
            static create(properties?: mokv.v1.ITransferLeadershipResponse): mokv.v1.TransferLeadershipResponse;

            /**
             * Encodes the specified TransferLeadershipResponse message. Does not implicitly {@link mokv.v1.TransferLeadershipResponse.verify|verify} messages.
             * @param message TransferLeadershipResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITransferLeadershipResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TransferLeadershipResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TransferLeadershipResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TransferLeadershipResponse;
        }

        /** Properties of a StepDownRequest. */
        interface IStepDownRequest {
        }

        /** Represents a StepDownRequest. */
        class StepDownRequest {

            /**
             * Constructs a new StepDownRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStepDownRequest);

            /**
             * Creates a new StepDownRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StepDownRequest instance
             */
            static create(properties?: mokv.v1.IStepDownRequest): mokv.v1.StepDownRequest;

            /**
             * Encodes the specified StepDownRequest message. Does not implicitly {@link mokv.v1.StepDownRequest.verify|verify} messages.
             * @param message StepDownRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStepDownRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StepDownRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StepDownRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StepDownRequest;
        }

        /** Properties of a StepDownResponse. */
        interface IStepDownResponse {
        }

        /** Represents a StepDownResponse. */
        class StepDownResponse {

            /**
             * Constructs a new StepDownResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStepDownResponse);

            /**
             * Creates a new StepDownResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StepDownResponse instance
             */
            static create(properties?: mokv.v1.IStepDownResponse): mokv.v1.StepDownResponse;

            /**
             * Encodes the specified StepDownResponse message. Does not implicitly {@link mokv.v1.StepDownResponse.verify|verify} messages.
             * @param message StepDownResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStepDownResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StepDownResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StepDownResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StepDownResponse;
        }

        /** Properties of a ListBackupsRequest. */
        interface IListBackupsRequest {
        }

        /** Represents a ListBackupsRequest. */
        class ListBackupsRequest {

            /**
             * Constructs a new ListBackupsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListBackupsRequest);

            /**
             * Creates a new ListBackupsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListBackupsRequest instance
             */
            static create(properties?: mokv.v1.IListBackupsRequest): mokv.v1.ListBackupsRequest;

            /**
             * Encodes the specified ListBackupsRequest message. Does not implicitly {@link mokv.v1.ListBackupsRequest.verify|verify} messages.
             * @param message ListBackupsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListBackupsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListBackupsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListBackupsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListBackupsRequest;
        }

        /** Properties of a ListBackupsResponse. */
        interface IListBackupsResponse {

            /** ListBackupsResponse directory */
            directory?: (string|null);

            /** ListBackupsResponse files */
            files?: (mokv.v1.IBackupFile[]|null);

            /** ListBackupsResponse omitted */
            omitted?: (number|null);
        }

        /** Represents a ListBackupsResponse. */
        class ListBackupsResponse {

            /**
             * Constructs a new ListBackupsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListBackupsResponse);

            /** ListBackupsResponse directory. */
            directory: string;

            /** ListBackupsResponse files. */
            files: mokv.v1.IBackupFile[];

            /** ListBackupsResponse omitted. */
            omitted: number;

            /**
             * Creates a new ListBackupsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListBackupsResponse instance
             */
            static create(properties?: mokv.v1.IListBackupsResponse): mokv.v1.ListBackupsResponse;

            /**
             * Encodes the specified ListBackupsResponse message. Does not implicitly {@link mokv.v1.ListBackupsResponse.verify|verify} messages.
             * @param message ListBackupsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListBackupsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListBackupsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListBackupsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListBackupsResponse;
        }

        /** Properties of a BackupFile. */
        interface IBackupFile {

            /** BackupFile path */
            path?: (string|null);

            /** BackupFile savedBy */
            savedBy?: (string|null);

            /** BackupFile clusterId */
            clusterId?: (string|null);

            /** BackupFile isOtherCluster */
            isOtherCluster?: (boolean|null);

            /** BackupFile timeMs */
            timeMs?: (number|null);

            /** BackupFile bytes */
            bytes?: (number|null);

            /** BackupFile revision */
            revision?: (number|null);
        }

        /** Represents a BackupFile. */
        class BackupFile {

            /**
             * Constructs a new BackupFile.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IBackupFile);

            /** BackupFile path. */
            path: string;

            /** BackupFile savedBy. */
            savedBy: string;

            /** BackupFile clusterId. */
            clusterId: string;

            /** BackupFile isOtherCluster. */
            isOtherCluster: boolean;

            /** BackupFile timeMs. */
            timeMs: number;

            /** BackupFile bytes. */
            bytes: number;

            /** BackupFile revision. */
            revision?: (number|null);

            /**
             * Creates a new BackupFile instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BackupFile instance
             */
            static create(properties?: mokv.v1.IBackupFile): mokv.v1.BackupFile;

            /**
             * Encodes the specified BackupFile message. Does not implicitly {@link mokv.v1.BackupFile.verify|verify} messages.
             * @param message BackupFile message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IBackupFile, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupFile message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BackupFile
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.BackupFile;
        }

        /** Properties of a DismissBackupsRequest. */
        interface IDismissBackupsRequest {
        }

        /** Represents a DismissBackupsRequest. */
        class DismissBackupsRequest {

            /**
             * Constructs a new DismissBackupsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDismissBackupsRequest);

            /**
             * Creates a new DismissBackupsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DismissBackupsRequest instance
             */
            static create(properties?: mokv.v1.IDismissBackupsRequest): mokv.v1.DismissBackupsRequest;

            /**
             * Encodes the specified DismissBackupsRequest message. Does not implicitly {@link mokv.v1.DismissBackupsRequest.verify|verify} messages.
             * @param message DismissBackupsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDismissBackupsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DismissBackupsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DismissBackupsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DismissBackupsRequest;
        }

        /** Properties of a DismissBackupsResponse. */
        interface IDismissBackupsResponse {
        }

        /** Represents a DismissBackupsResponse. */
        class DismissBackupsResponse {

            /**
             * Constructs a new DismissBackupsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDismissBackupsResponse);

            /**
             * Creates a new DismissBackupsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DismissBackupsResponse instance
             */
            static create(properties?: mokv.v1.IDismissBackupsResponse): mokv.v1.DismissBackupsResponse;

            /**
             * Encodes the specified DismissBackupsResponse message. Does not implicitly {@link mokv.v1.DismissBackupsResponse.verify|verify} messages.
             * @param message DismissBackupsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDismissBackupsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DismissBackupsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DismissBackupsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DismissBackupsResponse;
        }

        /** Properties of a ClusterEventsRequest. */
        interface IClusterEventsRequest {

            /** ClusterEventsRequest after */
            after?: (number|null);

            /** ClusterEventsRequest follow */
            follow?: (boolean|null);

            /** ClusterEventsRequest last */
            last?: (number|null);
        }

        /** Represents a ClusterEventsRequest. */
        class ClusterEventsRequest {

            /**
             * Constructs a new ClusterEventsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IClusterEventsRequest);

            /** ClusterEventsRequest after. */
            after: number;

            /** ClusterEventsRequest follow. */
            follow: boolean;

            /** ClusterEventsRequest last. */
            last: number;

            /**
             * Creates a new ClusterEventsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ClusterEventsRequest instance
             */
            static create(properties?: mokv.v1.IClusterEventsRequest): mokv.v1.ClusterEventsRequest;

            /**
             * Encodes the specified ClusterEventsRequest message. Does not implicitly {@link mokv.v1.ClusterEventsRequest.verify|verify} messages.
             * @param message ClusterEventsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IClusterEventsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterEventsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClusterEventsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ClusterEventsRequest;
        }

        /** Properties of a ClusterEvent. */
        interface IClusterEvent {

            /** ClusterEvent cursor */
            cursor?: (number|null);

            /** ClusterEvent timeMs */
            timeMs?: (number|null);

            /** ClusterEvent nodeId */
            nodeId?: (string|null);

            /** ClusterEvent type */
            type?: (string|null);

            /** ClusterEvent text */
            text?: (string|null);

            /** ClusterEvent cause */
            cause?: (string|null);

            /** ClusterEvent fields */
            fields?: ({ [k: string]: string }|null);
        }

        /** Represents a ClusterEvent. */
        class ClusterEvent {

            /**
             * Constructs a new ClusterEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IClusterEvent);

            /** ClusterEvent cursor. */
            cursor: number;

            /** ClusterEvent timeMs. */
            timeMs: number;

            /** ClusterEvent nodeId. */
            nodeId: string;

            /** ClusterEvent type. */
            type: string;

            /** ClusterEvent text. */
            text: string;

            /** ClusterEvent cause. */
            cause: string;

            /** ClusterEvent fields. */
            fields: { [k: string]: string };

            /**
             * Creates a new ClusterEvent instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ClusterEvent instance
             */
            static create(properties?: mokv.v1.IClusterEvent): mokv.v1.ClusterEvent;

            /**
             * Encodes the specified ClusterEvent message. Does not implicitly {@link mokv.v1.ClusterEvent.verify|verify} messages.
             * @param message ClusterEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IClusterEvent, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClusterEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClusterEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ClusterEvent;
        }

        /** Properties of a StatsRequest. */
        interface IStatsRequest {

            /** StatsRequest seconds */
            seconds?: (number|null);

            /** StatsRequest follow */
            follow?: (boolean|null);
        }

        /** Represents a StatsRequest. */
        class StatsRequest {

            /**
             * Constructs a new StatsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStatsRequest);

            /** StatsRequest seconds. */
            seconds: number;

            /** StatsRequest follow. */
            follow: boolean;

            /**
             * Creates a new StatsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StatsRequest instance
             */
            static create(properties?: mokv.v1.IStatsRequest): mokv.v1.StatsRequest;

            /**
             * Encodes the specified StatsRequest message. Does not implicitly {@link mokv.v1.StatsRequest.verify|verify} messages.
             * @param message StatsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStatsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StatsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StatsRequest;
        }

        /** Properties of a StatsBucket. */
        interface IStatsBucket {

            /** StatsBucket second */
            second?: (number|null);

            /** StatsBucket operations */
            operations?: (mokv.v1.IOperationStats[]|null);

            /** StatsBucket loopDelayUs */
            loopDelayUs?: (number|null);

            /** StatsBucket rssBytes */
            rssBytes?: (number|null);

            /** StatsBucket heapBytes */
            heapBytes?: (number|null);

            /** StatsBucket keys */
            keys?: (number|null);

            /** StatsBucket revision */
            revision?: (number|null);

            /** StatsBucket appliedIndex */
            appliedIndex?: (number|null);

            /** StatsBucket watchEvents */
            watchEvents?: (number|null);

            /** StatsBucket cpuPermille */
            cpuPermille?: (number|null);

            /** StatsBucket keysWritten */
            keysWritten?: (number|null);
        }

        /** Represents a StatsBucket. */
        class StatsBucket {

            /**
             * Constructs a new StatsBucket.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStatsBucket);

            /** StatsBucket second. */
            second: number;

            /** StatsBucket operations. */
            operations: mokv.v1.IOperationStats[];

            /** StatsBucket loopDelayUs. */
            loopDelayUs: number;

            /** StatsBucket rssBytes. */
            rssBytes: number;

            /** StatsBucket heapBytes. */
            heapBytes: number;

            /** StatsBucket keys. */
            keys: number;

            /** StatsBucket revision. */
            revision: number;

            /** StatsBucket appliedIndex. */
            appliedIndex: number;

            /** StatsBucket watchEvents. */
            watchEvents: number;

            /** StatsBucket cpuPermille. */
            cpuPermille: number;

            /** StatsBucket keysWritten. */
            keysWritten?: (number|null);

            /**
             * Creates a new StatsBucket instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StatsBucket instance
             */
            static create(properties?: mokv.v1.IStatsBucket): mokv.v1.StatsBucket;

            /**
             * Encodes the specified StatsBucket message. Does not implicitly {@link mokv.v1.StatsBucket.verify|verify} messages.
             * @param message StatsBucket message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStatsBucket, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatsBucket message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StatsBucket
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StatsBucket;
        }

        /** Properties of an OperationStats. */
        interface IOperationStats {

            /** OperationStats kind */
            kind?: (string|null);

            /** OperationStats count */
            count?: (number|null);

            /** OperationStats errors */
            errors?: (number|null);

            /** OperationStats p50Us */
            p50Us?: (number|null);

            /** OperationStats p99Us */
            p99Us?: (number|null);

            /** OperationStats maxUs */
            maxUs?: (number|null);

            /** OperationStats refused */
            refused?: (number|null);
        }

        /** Represents an OperationStats. */
        class OperationStats {

            /**
             * Constructs a new OperationStats.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IOperationStats);

            /** OperationStats kind. */
            kind: string;

            /** OperationStats count. */
            count: number;

            /** OperationStats errors. */
            errors: number;

            /** OperationStats p50Us. */
            p50Us: number;

            /** OperationStats p99Us. */
            p99Us: number;

            /** OperationStats maxUs. */
            maxUs: number;

            /** OperationStats refused. */
            refused?: (number|null);

            /**
             * Creates a new OperationStats instance using the specified properties.
             * @param [properties] Properties to set
             * @returns OperationStats instance
             */
            static create(properties?: mokv.v1.IOperationStats): mokv.v1.OperationStats;

            /**
             * Encodes the specified OperationStats message. Does not implicitly {@link mokv.v1.OperationStats.verify|verify} messages.
             * @param message OperationStats message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IOperationStats, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OperationStats message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns OperationStats
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.OperationStats;
        }

        /** Properties of a ClientsRequest. */
        interface IClientsRequest {
        }

        /** Represents a ClientsRequest. */
        class ClientsRequest {

            /**
             * Constructs a new ClientsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IClientsRequest);

            /**
             * Creates a new ClientsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ClientsRequest instance
             */
            static create(properties?: mokv.v1.IClientsRequest): mokv.v1.ClientsRequest;

            /**
             * Encodes the specified ClientsRequest message. Does not implicitly {@link mokv.v1.ClientsRequest.verify|verify} messages.
             * @param message ClientsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IClientsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClientsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ClientsRequest;
        }

        /** Properties of a ClientsReport. */
        interface IClientsReport {

            /** ClientsReport intervalMs */
            intervalMs?: (number|null);

            /** ClientsReport clients */
            clients?: (mokv.v1.IClientReport[]|null);

            /** ClientsReport costly */
            costly?: (mokv.v1.ICostlyRequest[]|null);

            /** ClientsReport unattributedLeases */
            unattributedLeases?: (number|null);
        }

        /** Represents a ClientsReport. */
        class ClientsReport {

            /**
             * Constructs a new ClientsReport.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IClientsReport);

            /** ClientsReport intervalMs. */
            intervalMs: number;

            /** ClientsReport clients. */
            clients: mokv.v1.IClientReport[];

            /** ClientsReport costly. */
            costly: mokv.v1.ICostlyRequest[];

            /** ClientsReport unattributedLeases. */
            unattributedLeases: number;

            /**
             * Creates a new ClientsReport instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ClientsReport instance
             */
            static create(properties?: mokv.v1.IClientsReport): mokv.v1.ClientsReport;

            /**
             * Encodes the specified ClientsReport message. Does not implicitly {@link mokv.v1.ClientsReport.verify|verify} messages.
             * @param message ClientsReport message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IClientsReport, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientsReport message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClientsReport
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ClientsReport;
        }

        /** Properties of a ClientIdentity. */
        interface IClientIdentity {

            /** ClientIdentity user */
            user?: (string|null);

            /** ClientIdentity host */
            host?: (string|null);

            /** ClientIdentity program */
            program?: (string|null);
        }

        /** Represents a ClientIdentity. */
        class ClientIdentity {

            /**
             * Constructs a new ClientIdentity.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IClientIdentity);

            /** ClientIdentity user. */
            user: string;

            /** ClientIdentity host. */
            host: string;

            /** ClientIdentity program. */
            program: string;

            /**
             * Creates a new ClientIdentity instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ClientIdentity instance
             */
            static create(properties?: mokv.v1.IClientIdentity): mokv.v1.ClientIdentity;

            /**
             * Encodes the specified ClientIdentity message. Does not implicitly {@link mokv.v1.ClientIdentity.verify|verify} messages.
             * @param message ClientIdentity message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IClientIdentity, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientIdentity message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClientIdentity
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ClientIdentity;
        }

        /** Properties of a ClientReport. */
        interface IClientReport {

            /** ClientReport client */
            client?: (mokv.v1.IClientIdentity|null);

            /** ClientReport apis */
            apis?: (string[]|null);

            /** ClientReport requests */
            requests?: (number|null);

            /** ClientReport errors */
            errors?: (number|null);

            /** ClientReport latencies */
            latencies?: ({ [k: string]: number }|null);

            /** ClientReport receivedBytes */
            receivedBytes?: (number|null);

            /** ClientReport sentBytes */
            sentBytes?: (number|null);

            /** ClientReport connections */
            connections?: (number|null);

            /** ClientReport watches */
            watches?: (number|null);

            /** ClientReport leases */
            leases?: (number|null);

            /** ClientReport used */
            used?: (mokv.v1.IKeyCount[]|null);

            /** ClientReport watched */
            watched?: (mokv.v1.IKeyCount[]|null);

            /** ClientReport busiestAddress */
            busiestAddress?: (string|null);

            /** ClientReport busiestLoad */
            busiestLoad?: (number|null);
        }

        /** Represents a ClientReport. */
        class ClientReport {

            /**
             * Constructs a new ClientReport.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IClientReport);

            /** ClientReport client. */
            client?: (mokv.v1.IClientIdentity|null);

            /** ClientReport apis. */
            apis: string[];

            /** ClientReport requests. */
            requests: number;

            /** ClientReport errors. */
            errors: number;

            /** ClientReport latencies. */
            latencies: { [k: string]: number };

            /** ClientReport receivedBytes. */
            receivedBytes: number;

            /** ClientReport sentBytes. */
            sentBytes: number;

            /** ClientReport connections. */
            connections: number;

            /** ClientReport watches. */
            watches: number;

            /** ClientReport leases. */
            leases: number;

            /** ClientReport used. */
            used: mokv.v1.IKeyCount[];

            /** ClientReport watched. */
            watched: mokv.v1.IKeyCount[];

            /** ClientReport busiestAddress. */
            busiestAddress: string;

            /** ClientReport busiestLoad. */
            busiestLoad: number;

            /**
             * Creates a new ClientReport instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ClientReport instance
             */
            static create(properties?: mokv.v1.IClientReport): mokv.v1.ClientReport;

            /**
             * Encodes the specified ClientReport message. Does not implicitly {@link mokv.v1.ClientReport.verify|verify} messages.
             * @param message ClientReport message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IClientReport, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientReport message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClientReport
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ClientReport;
        }

        /** Properties of a KeyTarget. */
        interface IKeyTarget {

            /** KeyTarget operation */
            operation?: (string|null);

            /** KeyTarget kind */
            kind?: (string|null);

            /** KeyTarget start */
            start?: (string|null);

            /** KeyTarget end */
            end?: (string|null);
        }

        /** Represents a KeyTarget. */
        class KeyTarget {

            /**
             * Constructs a new KeyTarget.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeyTarget);

            /** KeyTarget operation. */
            operation: string;

            /** KeyTarget kind. */
            kind: string;

            /** KeyTarget start. */
            start: string;

            /** KeyTarget end. */
            end: string;

            /**
             * Creates a new KeyTarget instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeyTarget instance
             */
            static create(properties?: mokv.v1.IKeyTarget): mokv.v1.KeyTarget;

            /**
             * Encodes the specified KeyTarget message. Does not implicitly {@link mokv.v1.KeyTarget.verify|verify} messages.
             * @param message KeyTarget message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeyTarget, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyTarget message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeyTarget
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeyTarget;
        }

        /** Properties of a KeyCount. */
        interface IKeyCount {

            /** KeyCount target */
            target?: (mokv.v1.IKeyTarget|null);

            /** KeyCount count */
            count?: (number|null);

            /** KeyCount samples */
            samples?: (number|null);
        }

        /** Represents a KeyCount. */
        class KeyCount {

            /**
             * Constructs a new KeyCount.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeyCount);

            /** KeyCount target. */
            target?: (mokv.v1.IKeyTarget|null);

            /** KeyCount count. */
            count: number;

            /** KeyCount samples. */
            samples: number;

            /**
             * Creates a new KeyCount instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeyCount instance
             */
            static create(properties?: mokv.v1.IKeyCount): mokv.v1.KeyCount;

            /**
             * Encodes the specified KeyCount message. Does not implicitly {@link mokv.v1.KeyCount.verify|verify} messages.
             * @param message KeyCount message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeyCount, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyCount message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeyCount
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeyCount;
        }

        /** Properties of a CostlyRequest. */
        interface ICostlyRequest {

            /** CostlyRequest client */
            client?: (mokv.v1.IClientIdentity|null);

            /** CostlyRequest method */
            method?: (string|null);

            /** CostlyRequest target */
            target?: (mokv.v1.IKeyTarget|null);

            /** CostlyRequest count */
            count?: (number|null);

            /** CostlyRequest durationUs */
            durationUs?: (number|null);

            /** CostlyRequest bytes */
            bytes?: (number|null);

            /** CostlyRequest agoMs */
            agoMs?: (number|null);
        }

        /** Represents a CostlyRequest. */
        class CostlyRequest {

            /**
             * Constructs a new CostlyRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICostlyRequest);

            /** CostlyRequest client. */
            client?: (mokv.v1.IClientIdentity|null);

            /** CostlyRequest method. */
            method: string;

            /** CostlyRequest target. */
            target?: (mokv.v1.IKeyTarget|null);

            /** CostlyRequest count. */
            count: number;

            /** CostlyRequest durationUs. */
            durationUs: number;

            /** CostlyRequest bytes. */
            bytes: number;

            /** CostlyRequest agoMs. */
            agoMs: number;

            /**
             * Creates a new CostlyRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CostlyRequest instance
             */
            static create(properties?: mokv.v1.ICostlyRequest): mokv.v1.CostlyRequest;

            /**
             * Encodes the specified CostlyRequest message. Does not implicitly {@link mokv.v1.CostlyRequest.verify|verify} messages.
             * @param message CostlyRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICostlyRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CostlyRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CostlyRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CostlyRequest;
        }

        /** Properties of a HashRequest. */
        interface IHashRequest {

            /** HashRequest index */
            index?: (number|null);

            /** HashRequest contents */
            contents?: (boolean|null);
        }

        /** Represents a HashRequest. */
        class HashRequest {

            /**
             * Constructs a new HashRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IHashRequest);

            /** HashRequest index. */
            index: number;

            /** HashRequest contents. */
            contents: boolean;

            /**
             * Creates a new HashRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns HashRequest instance
             */
            static create(properties?: mokv.v1.IHashRequest): mokv.v1.HashRequest;

            /**
             * Encodes the specified HashRequest message. Does not implicitly {@link mokv.v1.HashRequest.verify|verify} messages.
             * @param message HashRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IHashRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HashRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns HashRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.HashRequest;
        }

        /** Properties of a HashResponse. */
        interface IHashResponse {

            /** HashResponse nodeId */
            nodeId?: (string|null);

            /** HashResponse index */
            index?: (number|null);

            /** HashResponse revision */
            revision?: (number|null);

            /** HashResponse appliedHash */
            appliedHash?: (string|null);

            /** HashResponse contentsHash */
            contentsHash?: (string|null);

            /** HashResponse contentsIndex */
            contentsIndex?: (number|null);
        }

        /** Represents a HashResponse. */
        class HashResponse {

            /**
             * Constructs a new HashResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IHashResponse);

            /** HashResponse nodeId. */
            nodeId: string;

            /** HashResponse index. */
            index: number;

            /** HashResponse revision. */
            revision: number;

            /** HashResponse appliedHash. */
            appliedHash: string;

            /** HashResponse contentsHash. */
            contentsHash: string;

            /** HashResponse contentsIndex. */
            contentsIndex: number;

            /**
             * Creates a new HashResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns HashResponse instance
             */
            static create(properties?: mokv.v1.IHashResponse): mokv.v1.HashResponse;

            /**
             * Encodes the specified HashResponse message. Does not implicitly {@link mokv.v1.HashResponse.verify|verify} messages.
             * @param message HashResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IHashResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HashResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns HashResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.HashResponse;
        }

        /** Properties of a RaftLogRequest. */
        interface IRaftLogRequest {

            /** RaftLogRequest count */
            count?: (number|null);
        }

        /** Represents a RaftLogRequest. */
        class RaftLogRequest {

            /**
             * Constructs a new RaftLogRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRaftLogRequest);

            /** RaftLogRequest count. */
            count: number;

            /**
             * Creates a new RaftLogRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RaftLogRequest instance
             */
            static create(properties?: mokv.v1.IRaftLogRequest): mokv.v1.RaftLogRequest;

            /**
             * Encodes the specified RaftLogRequest message. Does not implicitly {@link mokv.v1.RaftLogRequest.verify|verify} messages.
             * @param message RaftLogRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRaftLogRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftLogRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RaftLogRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RaftLogRequest;
        }

        /** Properties of a RaftLogResponse. */
        interface IRaftLogResponse {

            /** RaftLogResponse entries */
            entries?: (mokv.v1.IRaftLogEntry[]|null);

            /** RaftLogResponse firstIndex */
            firstIndex?: (number|null);
        }

        /** Represents a RaftLogResponse. */
        class RaftLogResponse {

            /**
             * Constructs a new RaftLogResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRaftLogResponse);

            /** RaftLogResponse entries. */
            entries: mokv.v1.IRaftLogEntry[];

            /** RaftLogResponse firstIndex. */
            firstIndex: number;

            /**
             * Creates a new RaftLogResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RaftLogResponse instance
             */
            static create(properties?: mokv.v1.IRaftLogResponse): mokv.v1.RaftLogResponse;

            /**
             * Encodes the specified RaftLogResponse message. Does not implicitly {@link mokv.v1.RaftLogResponse.verify|verify} messages.
             * @param message RaftLogResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRaftLogResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftLogResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RaftLogResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RaftLogResponse;
        }

        /** Properties of a RaftLogEntry. */
        interface IRaftLogEntry {

            /** RaftLogEntry index */
            index?: (number|null);

            /** RaftLogEntry term */
            term?: (number|null);

            /** RaftLogEntry type */
            type?: (string|null);

            /** RaftLogEntry bytes */
            bytes?: (number|null);

            /** RaftLogEntry commands */
            commands?: (number|null);

            /** RaftLogEntry committed */
            committed?: (boolean|null);
        }

        /** Represents a RaftLogEntry. */
        class RaftLogEntry {

            /**
             * Constructs a new RaftLogEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRaftLogEntry);

            /** RaftLogEntry index. */
            index: number;

            /** RaftLogEntry term. */
            term: number;

            /** RaftLogEntry type. */
            type: string;

            /** RaftLogEntry bytes. */
            bytes: number;

            /** RaftLogEntry commands. */
            commands: number;

            /** RaftLogEntry committed. */
            committed: boolean;

            /**
             * Creates a new RaftLogEntry instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RaftLogEntry instance
             */
            static create(properties?: mokv.v1.IRaftLogEntry): mokv.v1.RaftLogEntry;

            /**
             * Encodes the specified RaftLogEntry message. Does not implicitly {@link mokv.v1.RaftLogEntry.verify|verify} messages.
             * @param message RaftLogEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRaftLogEntry, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftLogEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RaftLogEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RaftLogEntry;
        }

        /** Properties of a NodeInfoRequest. */
        interface INodeInfoRequest {

            /** NodeInfoRequest logLines */
            logLines?: (number|null);
        }

        /** Represents a NodeInfoRequest. */
        class NodeInfoRequest {

            /**
             * Constructs a new NodeInfoRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.INodeInfoRequest);

            /** NodeInfoRequest logLines. */
            logLines: number;

            /**
             * Creates a new NodeInfoRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NodeInfoRequest instance
             */
            static create(properties?: mokv.v1.INodeInfoRequest): mokv.v1.NodeInfoRequest;

            /**
             * Encodes the specified NodeInfoRequest message. Does not implicitly {@link mokv.v1.NodeInfoRequest.verify|verify} messages.
             * @param message NodeInfoRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.INodeInfoRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NodeInfoRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns NodeInfoRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.NodeInfoRequest;
        }

        /** Properties of a NodeInfoResponse. */
        interface INodeInfoResponse {

            /** NodeInfoResponse nodeId */
            nodeId?: (string|null);

            /** NodeInfoResponse version */
            version?: (string|null);

            /** NodeInfoResponse nodeVersion */
            nodeVersion?: (string|null);

            /** NodeInfoResponse pid */
            pid?: (number|null);

            /** NodeInfoResponse configuration */
            configuration?: ({ [k: string]: string }|null);

            /** NodeInfoResponse log */
            log?: (string[]|null);

            /** NodeInfoResponse loopDelayP99Us */
            loopDelayP99Us?: (number|null);

            /** NodeInfoResponse heapBytes */
            heapBytes?: (number|null);

            /** NodeInfoResponse rssBytes */
            rssBytes?: (number|null);

            /** NodeInfoResponse logLevel */
            logLevel?: (string|null);

            /** NodeInfoResponse certificates */
            certificates?: (mokv.v1.ICertificateInfo[]|null);

            /** NodeInfoResponse connected */
            connected?: (mokv.v1.IConnectedName[]|null);

            /** NodeInfoResponse commit */
            commit?: (string|null);
        }

        /** Represents a NodeInfoResponse. */
        class NodeInfoResponse {

            /**
             * Constructs a new NodeInfoResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.INodeInfoResponse);

            /** NodeInfoResponse nodeId. */
            nodeId: string;

            /** NodeInfoResponse version. */
            version: string;

            /** NodeInfoResponse nodeVersion. */
            nodeVersion: string;

            /** NodeInfoResponse pid. */
            pid: number;

            /** NodeInfoResponse configuration. */
            configuration: { [k: string]: string };

            /** NodeInfoResponse log. */
            log: string[];

            /** NodeInfoResponse loopDelayP99Us. */
            loopDelayP99Us: number;

            /** NodeInfoResponse heapBytes. */
            heapBytes: number;

            /** NodeInfoResponse rssBytes. */
            rssBytes: number;

            /** NodeInfoResponse logLevel. */
            logLevel: string;

            /** NodeInfoResponse certificates. */
            certificates: mokv.v1.ICertificateInfo[];

            /** NodeInfoResponse connected. */
            connected: mokv.v1.IConnectedName[];

            /** NodeInfoResponse commit. */
            commit: string;

            /**
             * Creates a new NodeInfoResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns NodeInfoResponse instance
             */
            static create(properties?: mokv.v1.INodeInfoResponse): mokv.v1.NodeInfoResponse;

            /**
             * Encodes the specified NodeInfoResponse message. Does not implicitly {@link mokv.v1.NodeInfoResponse.verify|verify} messages.
             * @param message NodeInfoResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.INodeInfoResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a NodeInfoResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns NodeInfoResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.NodeInfoResponse;
        }

        /** Properties of a ConnectedName. */
        interface IConnectedName {

            /** ConnectedName name */
            name?: (string|null);

            /** ConnectedName authority */
            authority?: (string|null);
        }

        /** Represents a ConnectedName. */
        class ConnectedName {

            /**
             * Constructs a new ConnectedName.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IConnectedName);

            /** ConnectedName name. */
            name: string;

            /** ConnectedName authority. */
            authority: string;

            /**
             * Creates a new ConnectedName instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ConnectedName instance
             */
            static create(properties?: mokv.v1.IConnectedName): mokv.v1.ConnectedName;

            /**
             * Encodes the specified ConnectedName message. Does not implicitly {@link mokv.v1.ConnectedName.verify|verify} messages.
             * @param message ConnectedName message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IConnectedName, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ConnectedName message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ConnectedName
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ConnectedName;
        }

        /** Properties of a CertificateInfo. */
        interface ICertificateInfo {

            /** CertificateInfo use */
            use?: (string|null);

            /** CertificateInfo subject */
            subject?: (string|null);

            /** CertificateInfo expiryMs */
            expiryMs?: (number|null);

            /** CertificateInfo validFromMs */
            validFromMs?: (number|null);

            /** CertificateInfo managed */
            managed?: (boolean|null);
        }

        /** Represents a CertificateInfo. */
        class CertificateInfo {

            /**
             * Constructs a new CertificateInfo.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICertificateInfo);

            /** CertificateInfo use. */
            use: string;

            /** CertificateInfo subject. */
            subject: string;

            /** CertificateInfo expiryMs. */
            expiryMs: number;

            /** CertificateInfo validFromMs. */
            validFromMs: number;

            /** CertificateInfo managed. */
            managed: boolean;

            /**
             * Creates a new CertificateInfo instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CertificateInfo instance
             */
            static create(properties?: mokv.v1.ICertificateInfo): mokv.v1.CertificateInfo;

            /**
             * Encodes the specified CertificateInfo message. Does not implicitly {@link mokv.v1.CertificateInfo.verify|verify} messages.
             * @param message CertificateInfo message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICertificateInfo, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CertificateInfo message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CertificateInfo
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CertificateInfo;
        }

        /** Properties of an OkToStopRequest. */
        interface IOkToStopRequest {

            /** OkToStopRequest nodeIds */
            nodeIds?: (string[]|null);
        }

        /** Represents an OkToStopRequest. */
        class OkToStopRequest {

            /**
             * Constructs a new OkToStopRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IOkToStopRequest);

            /** OkToStopRequest nodeIds. */
            nodeIds: string[];

            /**
             * Creates a new OkToStopRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns OkToStopRequest instance
             */
            static create(properties?: mokv.v1.IOkToStopRequest): mokv.v1.OkToStopRequest;

            /**
             * Encodes the specified OkToStopRequest message. Does not implicitly {@link mokv.v1.OkToStopRequest.verify|verify} messages.
             * @param message OkToStopRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IOkToStopRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OkToStopRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns OkToStopRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.OkToStopRequest;
        }

        /** Properties of an OkToStopResponse. */
        interface IOkToStopResponse {

            /** OkToStopResponse ok */
            ok?: (boolean|null);

            /** OkToStopResponse reason */
            reason?: (string|null);

            /** OkToStopResponse voters */
            voters?: (number|null);

            /** OkToStopResponse healthy */
            healthy?: (number|null);

            /** OkToStopResponse quorum */
            quorum?: (number|null);
        }

        /** Represents an OkToStopResponse. */
        class OkToStopResponse {

            /**
             * Constructs a new OkToStopResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IOkToStopResponse);

            /** OkToStopResponse ok. */
            ok: boolean;

            /** OkToStopResponse reason. */
            reason: string;

            /** OkToStopResponse voters. */
            voters: number;

            /** OkToStopResponse healthy. */
            healthy: number;

            /** OkToStopResponse quorum. */
            quorum: number;

            /**
             * Creates a new OkToStopResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns OkToStopResponse instance
             */
            static create(properties?: mokv.v1.IOkToStopResponse): mokv.v1.OkToStopResponse;

            /**
             * Encodes the specified OkToStopResponse message. Does not implicitly {@link mokv.v1.OkToStopResponse.verify|verify} messages.
             * @param message OkToStopResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IOkToStopResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OkToStopResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns OkToStopResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.OkToStopResponse;
        }

        /** Properties of a SaveSnapshotRequest. */
        interface ISaveSnapshotRequest {

            /** SaveSnapshotRequest kept */
            kept?: (boolean|null);
        }

        /** Represents a SaveSnapshotRequest. */
        class SaveSnapshotRequest {

            /**
             * Constructs a new SaveSnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISaveSnapshotRequest);

            /** SaveSnapshotRequest kept. */
            kept: boolean;

            /**
             * Creates a new SaveSnapshotRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SaveSnapshotRequest instance
             */
            static create(properties?: mokv.v1.ISaveSnapshotRequest): mokv.v1.SaveSnapshotRequest;

            /**
             * Encodes the specified SaveSnapshotRequest message. Does not implicitly {@link mokv.v1.SaveSnapshotRequest.verify|verify} messages.
             * @param message SaveSnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISaveSnapshotRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SaveSnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SaveSnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SaveSnapshotRequest;
        }

        /** Properties of a SnapshotPart. */
        interface ISnapshotPart {

            /** SnapshotPart summary */
            summary?: (mokv.v1.ISnapshotSummary|null);

            /** SnapshotPart data */
            data?: (Uint8Array|null);

            /** SnapshotPart digest */
            digest?: (Uint8Array|null);

            /** SnapshotPart kind */
            kind?: ("summary"|"data"|"digest");
        }

        /** Represents a SnapshotPart. */
        class SnapshotPart {

            /**
             * Constructs a new SnapshotPart.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISnapshotPart);

            /** SnapshotPart summary. */
            summary?: (mokv.v1.ISnapshotSummary|null);

            /** SnapshotPart data. */
            data?: (Uint8Array|null);

            /** SnapshotPart digest. */
            digest?: (Uint8Array|null);

            /** SnapshotPart kind. */
            kind?: ("summary"|"data"|"digest");

            /**
             * Creates a new SnapshotPart instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SnapshotPart instance
             */
            static create(properties?: mokv.v1.ISnapshotPart): mokv.v1.SnapshotPart;

            /**
             * Encodes the specified SnapshotPart message. Does not implicitly {@link mokv.v1.SnapshotPart.verify|verify} messages.
             * @param message SnapshotPart message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISnapshotPart, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotPart message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotPart
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SnapshotPart;
        }

        /** Properties of a SnapshotSummary. */
        interface ISnapshotSummary {

            /** SnapshotSummary index */
            index?: (number|null);

            /** SnapshotSummary term */
            term?: (number|null);

            /** SnapshotSummary revision */
            revision?: (number|null);

            /** SnapshotSummary keys */
            keys?: (number|null);

            /** SnapshotSummary timeMs */
            timeMs?: (number|null);

            /** SnapshotSummary nodeId */
            nodeId?: (string|null);

            /** SnapshotSummary version */
            version?: (string|null);
        }

        /** Represents a SnapshotSummary. */
        class SnapshotSummary {

            /**
             * Constructs a new SnapshotSummary.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISnapshotSummary);

            /** SnapshotSummary index. */
            index: number;

            /** SnapshotSummary term. */
            term: number;

            /** SnapshotSummary revision. */
            revision: number;

            /** SnapshotSummary keys. */
            keys: number;

            /** SnapshotSummary timeMs. */
            timeMs: number;

            /** SnapshotSummary nodeId. */
            nodeId: string;

            /** SnapshotSummary version. */
            version: string;

            /**
             * Creates a new SnapshotSummary instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SnapshotSummary instance
             */
            static create(properties?: mokv.v1.ISnapshotSummary): mokv.v1.SnapshotSummary;

            /**
             * Encodes the specified SnapshotSummary message. Does not implicitly {@link mokv.v1.SnapshotSummary.verify|verify} messages.
             * @param message SnapshotSummary message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISnapshotSummary, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotSummary message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotSummary
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SnapshotSummary;
        }

        /** Properties of a RestoreSnapshotRequest. */
        interface IRestoreSnapshotRequest {

            /** RestoreSnapshotRequest start */
            start?: (mokv.v1.IRestoreStart|null);

            /** RestoreSnapshotRequest data */
            data?: (Uint8Array|null);

            /** RestoreSnapshotRequest digest */
            digest?: (Uint8Array|null);

            /** RestoreSnapshotRequest startWithUsers */
            startWithUsers?: (mokv.v1.IRestoreStart|null);

            /** RestoreSnapshotRequest kind */
            kind?: ("start"|"data"|"digest"|"startWithUsers");
        }

        /** Represents a RestoreSnapshotRequest. */
        class RestoreSnapshotRequest {

            /**
             * Constructs a new RestoreSnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRestoreSnapshotRequest);

            /** RestoreSnapshotRequest start. */
            start?: (mokv.v1.IRestoreStart|null);

            /** RestoreSnapshotRequest data. */
            data?: (Uint8Array|null);

            /** RestoreSnapshotRequest digest. */
            digest?: (Uint8Array|null);

            /** RestoreSnapshotRequest startWithUsers. */
            startWithUsers?: (mokv.v1.IRestoreStart|null);

            /** RestoreSnapshotRequest kind. */
            kind?: ("start"|"data"|"digest"|"startWithUsers");

            /**
             * Creates a new RestoreSnapshotRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RestoreSnapshotRequest instance
             */
            static create(properties?: mokv.v1.IRestoreSnapshotRequest): mokv.v1.RestoreSnapshotRequest;

            /**
             * Encodes the specified RestoreSnapshotRequest message. Does not implicitly {@link mokv.v1.RestoreSnapshotRequest.verify|verify} messages.
             * @param message RestoreSnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRestoreSnapshotRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreSnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreSnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RestoreSnapshotRequest;
        }

        /** Properties of a RestoreStart. */
        interface IRestoreStart {

            /** RestoreStart dryRun */
            dryRun?: (boolean|null);

            /** RestoreStart size */
            size?: (mokv.v1.IBackupSize|null);

            /** RestoreStart discardExisting */
            discardExisting?: (boolean|null);

            /** RestoreStart withRevoked */
            withRevoked?: (boolean|null);
        }

        /** Represents a RestoreStart. */
        class RestoreStart {

            /**
             * Constructs a new RestoreStart.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRestoreStart);

            /** RestoreStart dryRun. */
            dryRun: boolean;

            /** RestoreStart size. */
            size?: (mokv.v1.IBackupSize|null);

            /** RestoreStart discardExisting. */
            discardExisting?: (boolean|null);

            /** RestoreStart withRevoked. */
            withRevoked?: (boolean|null);

            /**
             * Creates a new RestoreStart instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RestoreStart instance
             */
            static create(properties?: mokv.v1.IRestoreStart): mokv.v1.RestoreStart;

            /**
             * Encodes the specified RestoreStart message. Does not implicitly {@link mokv.v1.RestoreStart.verify|verify} messages.
             * @param message RestoreStart message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRestoreStart, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreStart message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreStart
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RestoreStart;
        }

        /** Properties of a BackupSize. */
        interface IBackupSize {

            /** BackupSize shortItems */
            shortItems?: (mokv.v1.IItemTotals|null);

            /** BackupSize longItems */
            longItems?: (mokv.v1.IItemTotals|null);

            /** BackupSize storeBytes */
            storeBytes?: (number|null);
        }

        /** Represents a BackupSize. */
        class BackupSize {

            /**
             * Constructs a new BackupSize.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IBackupSize);

            /** BackupSize shortItems. */
            shortItems?: (mokv.v1.IItemTotals|null);

            /** BackupSize longItems. */
            longItems?: (mokv.v1.IItemTotals|null);

            /** BackupSize storeBytes. */
            storeBytes: number;

            /**
             * Creates a new BackupSize instance using the specified properties.
             * @param [properties] Properties to set
             * @returns BackupSize instance
             */
            static create(properties?: mokv.v1.IBackupSize): mokv.v1.BackupSize;

            /**
             * Encodes the specified BackupSize message. Does not implicitly {@link mokv.v1.BackupSize.verify|verify} messages.
             * @param message BackupSize message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IBackupSize, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BackupSize message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns BackupSize
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.BackupSize;
        }

        /** Properties of an ItemTotals. */
        interface IItemTotals {

            /** ItemTotals items */
            items?: (number|null);

            /** ItemTotals bytes */
            bytes?: (number|null);

            /** ItemTotals expiring */
            expiring?: (number|null);
        }

        /** Represents an ItemTotals. */
        class ItemTotals {

            /**
             * Constructs a new ItemTotals.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IItemTotals);

            /** ItemTotals items. */
            items: number;

            /** ItemTotals bytes. */
            bytes: number;

            /** ItemTotals expiring. */
            expiring: number;

            /**
             * Creates a new ItemTotals instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ItemTotals instance
             */
            static create(properties?: mokv.v1.IItemTotals): mokv.v1.ItemTotals;

            /**
             * Encodes the specified ItemTotals message. Does not implicitly {@link mokv.v1.ItemTotals.verify|verify} messages.
             * @param message ItemTotals message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IItemTotals, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ItemTotals message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ItemTotals
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ItemTotals;
        }

        /** Properties of a RestoreSnapshotResponse. */
        interface IRestoreSnapshotResponse {

            /** RestoreSnapshotResponse revision */
            revision?: (number|null);

            /** RestoreSnapshotResponse keys */
            keys?: (number|null);

            /** RestoreSnapshotResponse keysBefore */
            keysBefore?: (number|null);

            /** RestoreSnapshotResponse keepsVersions */
            keepsVersions?: (boolean|null);

            /** RestoreSnapshotResponse revoked */
            revoked?: (string[]|null);
        }

        /** Represents a RestoreSnapshotResponse. */
        class RestoreSnapshotResponse {

            /**
             * Constructs a new RestoreSnapshotResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRestoreSnapshotResponse);

            /** RestoreSnapshotResponse revision. */
            revision: number;

            /** RestoreSnapshotResponse keys. */
            keys: number;

            /** RestoreSnapshotResponse keysBefore. */
            keysBefore: number;

            /** RestoreSnapshotResponse keepsVersions. */
            keepsVersions: boolean;

            /** RestoreSnapshotResponse revoked. */
            revoked: string[];

            /**
             * Creates a new RestoreSnapshotResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RestoreSnapshotResponse instance
             */
            static create(properties?: mokv.v1.IRestoreSnapshotResponse): mokv.v1.RestoreSnapshotResponse;

            /**
             * Encodes the specified RestoreSnapshotResponse message. Does not implicitly {@link mokv.v1.RestoreSnapshotResponse.verify|verify} messages.
             * @param message RestoreSnapshotResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRestoreSnapshotResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestoreSnapshotResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RestoreSnapshotResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RestoreSnapshotResponse;
        }

        /** Properties of a CompactRequest. */
        interface ICompactRequest {
        }

        /** Represents a CompactRequest. */
        class CompactRequest {

            /**
             * Constructs a new CompactRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICompactRequest);

            /**
             * Creates a new CompactRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CompactRequest instance
             */
            static create(properties?: mokv.v1.ICompactRequest): mokv.v1.CompactRequest;

            /**
             * Encodes the specified CompactRequest message. Does not implicitly {@link mokv.v1.CompactRequest.verify|verify} messages.
             * @param message CompactRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICompactRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CompactRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CompactRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CompactRequest;
        }

        /** Properties of a CompactResponse. */
        interface ICompactResponse {

            /** CompactResponse snapshotIndex */
            snapshotIndex?: (number|null);
        }

        /** Represents a CompactResponse. */
        class CompactResponse {

            /**
             * Constructs a new CompactResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICompactResponse);

            /** CompactResponse snapshotIndex. */
            snapshotIndex: number;

            /**
             * Creates a new CompactResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CompactResponse instance
             */
            static create(properties?: mokv.v1.ICompactResponse): mokv.v1.CompactResponse;

            /**
             * Encodes the specified CompactResponse message. Does not implicitly {@link mokv.v1.CompactResponse.verify|verify} messages.
             * @param message CompactResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICompactResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CompactResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CompactResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CompactResponse;
        }

        /** Properties of a ReloadRequest. */
        interface IReloadRequest {
        }

        /** Represents a ReloadRequest. */
        class ReloadRequest {

            /**
             * Constructs a new ReloadRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IReloadRequest);

            /**
             * Creates a new ReloadRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReloadRequest instance
             */
            static create(properties?: mokv.v1.IReloadRequest): mokv.v1.ReloadRequest;

            /**
             * Encodes the specified ReloadRequest message. Does not implicitly {@link mokv.v1.ReloadRequest.verify|verify} messages.
             * @param message ReloadRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IReloadRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReloadRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReloadRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ReloadRequest;
        }

        /** Properties of a ReloadResponse. */
        interface IReloadResponse {
        }

        /** Represents a ReloadResponse. */
        class ReloadResponse {

            /**
             * Constructs a new ReloadResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IReloadResponse);

            /**
             * Creates a new ReloadResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReloadResponse instance
             */
            static create(properties?: mokv.v1.IReloadResponse): mokv.v1.ReloadResponse;

            /**
             * Encodes the specified ReloadResponse message. Does not implicitly {@link mokv.v1.ReloadResponse.verify|verify} messages.
             * @param message ReloadResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IReloadResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReloadResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ReloadResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ReloadResponse;
        }

        /** Properties of a SetLogLevelRequest. */
        interface ISetLogLevelRequest {

            /** SetLogLevelRequest level */
            level?: (string|null);
        }

        /** Represents a SetLogLevelRequest. */
        class SetLogLevelRequest {

            /**
             * Constructs a new SetLogLevelRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetLogLevelRequest);

            /** SetLogLevelRequest level. */
            level: string;

            /**
             * Creates a new SetLogLevelRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetLogLevelRequest instance
             */
            static create(properties?: mokv.v1.ISetLogLevelRequest): mokv.v1.SetLogLevelRequest;

            /**
             * Encodes the specified SetLogLevelRequest message. Does not implicitly {@link mokv.v1.SetLogLevelRequest.verify|verify} messages.
             * @param message SetLogLevelRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetLogLevelRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetLogLevelRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetLogLevelRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetLogLevelRequest;
        }

        /** Properties of a SetLogLevelResponse. */
        interface ISetLogLevelResponse {

            /** SetLogLevelResponse level */
            level?: (string|null);
        }

        /** Represents a SetLogLevelResponse. */
        class SetLogLevelResponse {

            /**
             * Constructs a new SetLogLevelResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetLogLevelResponse);

            /** SetLogLevelResponse level. */
            level: string;

            /**
             * Creates a new SetLogLevelResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetLogLevelResponse instance
             */
            static create(properties?: mokv.v1.ISetLogLevelResponse): mokv.v1.SetLogLevelResponse;

            /**
             * Encodes the specified SetLogLevelResponse message. Does not implicitly {@link mokv.v1.SetLogLevelResponse.verify|verify} messages.
             * @param message SetLogLevelResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetLogLevelResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetLogLevelResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetLogLevelResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetLogLevelResponse;
        }

        /** Properties of a DrainRequest. */
        interface IDrainRequest {

            /** DrainRequest drained */
            drained?: (boolean|null);
        }

        /** Represents a DrainRequest. */
        class DrainRequest {

            /**
             * Constructs a new DrainRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDrainRequest);

            /** DrainRequest drained. */
            drained: boolean;

            /**
             * Creates a new DrainRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DrainRequest instance
             */
            static create(properties?: mokv.v1.IDrainRequest): mokv.v1.DrainRequest;

            /**
             * Encodes the specified DrainRequest message. Does not implicitly {@link mokv.v1.DrainRequest.verify|verify} messages.
             * @param message DrainRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDrainRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DrainRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DrainRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DrainRequest;
        }

        /** Properties of a DrainResponse. */
        interface IDrainResponse {
        }

        /** Represents a DrainResponse. */
        class DrainResponse {

            /**
             * Constructs a new DrainResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDrainResponse);

            /**
             * Creates a new DrainResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DrainResponse instance
             */
            static create(properties?: mokv.v1.IDrainResponse): mokv.v1.DrainResponse;

            /**
             * Encodes the specified DrainResponse message. Does not implicitly {@link mokv.v1.DrainResponse.verify|verify} messages.
             * @param message DrainResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDrainResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DrainResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DrainResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DrainResponse;
        }

        /** Properties of a WhoAmIRequest. */
        interface IWhoAmIRequest {
        }

        /** Represents a WhoAmIRequest. */
        class WhoAmIRequest {

            /**
             * Constructs a new WhoAmIRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IWhoAmIRequest);

            /**
             * Creates a new WhoAmIRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WhoAmIRequest instance
             */
            static create(properties?: mokv.v1.IWhoAmIRequest): mokv.v1.WhoAmIRequest;

            /**
             * Encodes the specified WhoAmIRequest message. Does not implicitly {@link mokv.v1.WhoAmIRequest.verify|verify} messages.
             * @param message WhoAmIRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IWhoAmIRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WhoAmIRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WhoAmIRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.WhoAmIRequest;
        }

        /** Properties of a WhoAmIResponse. */
        interface IWhoAmIResponse {

            /** WhoAmIResponse user */
            user?: (string|null);

            /** WhoAmIResponse roles */
            roles?: (string[]|null);

            /** WhoAmIResponse rules */
            rules?: (string[]|null);

            /** WhoAmIResponse nodeId */
            nodeId?: (string|null);

            /** WhoAmIResponse tokenId */
            tokenId?: (string|null);

            /** WhoAmIResponse takesTokens */
            takesTokens?: (boolean|null);

            /** WhoAmIResponse hasClientAuth */
            hasClientAuth?: (boolean|null);
        }

        /** Represents a WhoAmIResponse. */
        class WhoAmIResponse {

            /**
             * Constructs a new WhoAmIResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IWhoAmIResponse);

            /** WhoAmIResponse user. */
            user: string;

            /** WhoAmIResponse roles. */
            roles: string[];

            /** WhoAmIResponse rules. */
            rules: string[];

            /** WhoAmIResponse nodeId. */
            nodeId: string;

            /** WhoAmIResponse tokenId. */
            tokenId: string;

            /** WhoAmIResponse takesTokens. */
            takesTokens: boolean;

            /** WhoAmIResponse hasClientAuth. */
            hasClientAuth?: (boolean|null);

            /**
             * Creates a new WhoAmIResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WhoAmIResponse instance
             */
            static create(properties?: mokv.v1.IWhoAmIResponse): mokv.v1.WhoAmIResponse;

            /**
             * Encodes the specified WhoAmIResponse message. Does not implicitly {@link mokv.v1.WhoAmIResponse.verify|verify} messages.
             * @param message WhoAmIResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IWhoAmIResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WhoAmIResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WhoAmIResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.WhoAmIResponse;
        }

        /** Properties of an ExplainRequest. */
        interface IExplainRequest {

            /** ExplainRequest user */
            user?: (string|null);

            /** ExplainRequest action */
            action?: (string|null);

            /** ExplainRequest object */
            object?: (string|null);
        }

        /** Represents an ExplainRequest. */
        class ExplainRequest {

            /**
             * Constructs a new ExplainRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IExplainRequest);

            /** ExplainRequest user. */
            user: string;

            /** ExplainRequest action. */
            action: string;

            /** ExplainRequest object. */
            object: string;

            /**
             * Creates a new ExplainRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ExplainRequest instance
             */
            static create(properties?: mokv.v1.IExplainRequest): mokv.v1.ExplainRequest;

            /**
             * Encodes the specified ExplainRequest message. Does not implicitly {@link mokv.v1.ExplainRequest.verify|verify} messages.
             * @param message ExplainRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IExplainRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExplainRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExplainRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ExplainRequest;
        }

        /** Properties of an ExplainResponse. */
        interface IExplainResponse {

            /** ExplainResponse allowed */
            allowed?: (boolean|null);

            /** ExplainResponse rules */
            rules?: (string[]|null);

            /** ExplainResponse nearest */
            nearest?: (string|null);

            /** ExplainResponse grant */
            grant?: (string|null);

            /** ExplainResponse roles */
            roles?: (string[]|null);

            /** ExplainResponse origins */
            origins?: (string[]|null);

            /** ExplainResponse grantCommand */
            grantCommand?: (string|null);

            /** ExplainResponse partialRules */
            partialRules?: (string[]|null);
        }

        /** Represents an ExplainResponse. */
        class ExplainResponse {

            /**
             * Constructs a new ExplainResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IExplainResponse);

            /** ExplainResponse allowed. */
            allowed: boolean;

            /** ExplainResponse rules. */
            rules: string[];

            /** ExplainResponse nearest. */
            nearest: string;

            /** ExplainResponse grant. */
            grant: string;

            /** ExplainResponse roles. */
            roles: string[];

            /** ExplainResponse origins. */
            origins: string[];

            /** ExplainResponse grantCommand. */
            grantCommand: string;

            /** ExplainResponse partialRules. */
            partialRules: string[];

            /**
             * Creates a new ExplainResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ExplainResponse instance
             */
            static create(properties?: mokv.v1.IExplainResponse): mokv.v1.ExplainResponse;

            /**
             * Encodes the specified ExplainResponse message. Does not implicitly {@link mokv.v1.ExplainResponse.verify|verify} messages.
             * @param message ExplainResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IExplainResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExplainResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExplainResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ExplainResponse;
        }

        /** Properties of a WhoCanRequest. */
        interface IWhoCanRequest {

            /** WhoCanRequest action */
            action?: (string|null);

            /** WhoCanRequest object */
            object?: (string|null);
        }

        /** Represents a WhoCanRequest. */
        class WhoCanRequest {

            /**
             * Constructs a new WhoCanRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IWhoCanRequest);

            /** WhoCanRequest action. */
            action: string;

            /** WhoCanRequest object. */
            object: string;

            /**
             * Creates a new WhoCanRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WhoCanRequest instance
             */
            static create(properties?: mokv.v1.IWhoCanRequest): mokv.v1.WhoCanRequest;

            /**
             * Encodes the specified WhoCanRequest message. Does not implicitly {@link mokv.v1.WhoCanRequest.verify|verify} messages.
             * @param message WhoCanRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IWhoCanRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WhoCanRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WhoCanRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.WhoCanRequest;
        }

        /** Properties of a WhoCanResponse. */
        interface IWhoCanResponse {

            /** WhoCanResponse users */
            users?: (string[]|null);

            /** WhoCanResponse origins */
            origins?: (string[]|null);

            /** WhoCanResponse isPrefix */
            isPrefix?: (boolean|null);

            /** WhoCanResponse partial */
            partial?: (mokv.v1.IPartialAccess[]|null);
        }

        /** Represents a WhoCanResponse. */
        class WhoCanResponse {

            /**
             * Constructs a new WhoCanResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IWhoCanResponse);

            /** WhoCanResponse users. */
            users: string[];

            /** WhoCanResponse origins. */
            origins: string[];

            /** WhoCanResponse isPrefix. */
            isPrefix: boolean;

            /** WhoCanResponse partial. */
            partial: mokv.v1.IPartialAccess[];

            /**
             * Creates a new WhoCanResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WhoCanResponse instance
             */
            static create(properties?: mokv.v1.IWhoCanResponse): mokv.v1.WhoCanResponse;

            /**
             * Encodes the specified WhoCanResponse message. Does not implicitly {@link mokv.v1.WhoCanResponse.verify|verify} messages.
             * @param message WhoCanResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IWhoCanResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WhoCanResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WhoCanResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.WhoCanResponse;
        }

        /** Properties of a PartialAccess. */
        interface IPartialAccess {

            /** PartialAccess user */
            user?: (string|null);

            /** PartialAccess origin */
            origin?: (string|null);

            /** PartialAccess allowed */
            allowed?: (string[]|null);

            /** PartialAccess denied */
            denied?: (string[]|null);
        }

        /** Represents a PartialAccess. */
        class PartialAccess {

            /**
             * Constructs a new PartialAccess.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPartialAccess);

            /** PartialAccess user. */
            user: string;

            /** PartialAccess origin. */
            origin: string;

            /** PartialAccess allowed. */
            allowed: string[];

            /** PartialAccess denied. */
            denied: string[];

            /**
             * Creates a new PartialAccess instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PartialAccess instance
             */
            static create(properties?: mokv.v1.IPartialAccess): mokv.v1.PartialAccess;

            /**
             * Encodes the specified PartialAccess message. Does not implicitly {@link mokv.v1.PartialAccess.verify|verify} messages.
             * @param message PartialAccess message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPartialAccess, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PartialAccess message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PartialAccess
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PartialAccess;
        }

        /** Properties of a GetPolicyRequest. */
        interface IGetPolicyRequest {
        }

        /** Represents a GetPolicyRequest. */
        class GetPolicyRequest {

            /**
             * Constructs a new GetPolicyRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGetPolicyRequest);

            /**
             * Creates a new GetPolicyRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GetPolicyRequest instance
             */
            static create(properties?: mokv.v1.IGetPolicyRequest): mokv.v1.GetPolicyRequest;

            /**
             * Encodes the specified GetPolicyRequest message. Does not implicitly {@link mokv.v1.GetPolicyRequest.verify|verify} messages.
             * @param message GetPolicyRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGetPolicyRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetPolicyRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GetPolicyRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GetPolicyRequest;
        }

        /** Properties of a GetPolicyResponse. */
        interface IGetPolicyResponse {

            /** GetPolicyResponse policy */
            policy?: (string|null);

            /** GetPolicyResponse model */
            model?: (string|null);

            /** GetPolicyResponse digest */
            digest?: (string|null);

            /** GetPolicyResponse file */
            file?: (string|null);

            /** GetPolicyResponse refusal */
            refusal?: (string|null);

            /** GetPolicyResponse version */
            version?: (number|null);

            /** GetPolicyResponse membersDiffer */
            membersDiffer?: (boolean|null);
        }

        /** Represents a GetPolicyResponse. */
        class GetPolicyResponse {

            /**
             * Constructs a new GetPolicyResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGetPolicyResponse);

            /** GetPolicyResponse policy. */
            policy: string;

            /** GetPolicyResponse model. */
            model: string;

            /** GetPolicyResponse digest. */
            digest: string;

            /** GetPolicyResponse file. */
            file: string;

            /** GetPolicyResponse refusal. */
            refusal: string;

            /** GetPolicyResponse version. */
            version?: (number|null);

            /** GetPolicyResponse membersDiffer. */
            membersDiffer?: (boolean|null);

            /**
             * Creates a new GetPolicyResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GetPolicyResponse instance
             */
            static create(properties?: mokv.v1.IGetPolicyResponse): mokv.v1.GetPolicyResponse;

            /**
             * Encodes the specified GetPolicyResponse message. Does not implicitly {@link mokv.v1.GetPolicyResponse.verify|verify} messages.
             * @param message GetPolicyResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGetPolicyResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetPolicyResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GetPolicyResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GetPolicyResponse;
        }

        /** Properties of a SetPolicyRequest. */
        interface ISetPolicyRequest {

            /** SetPolicyRequest policy */
            policy?: (string|null);

            /** SetPolicyRequest validateOnly */
            validateOnly?: (boolean|null);

            /** SetPolicyRequest expectedDigest */
            expectedDigest?: (string|null);

            /** SetPolicyRequest model */
            model?: (string|null);
        }

        /** Represents a SetPolicyRequest. */
        class SetPolicyRequest {

            /**
             * Constructs a new SetPolicyRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetPolicyRequest);

            /** SetPolicyRequest policy. */
            policy: string;

            /** SetPolicyRequest validateOnly. */
            validateOnly: boolean;

            /** SetPolicyRequest expectedDigest. */
            expectedDigest: string;

            /** SetPolicyRequest model. */
            model?: (string|null);

            /**
             * Creates a new SetPolicyRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetPolicyRequest instance
             */
            static create(properties?: mokv.v1.ISetPolicyRequest): mokv.v1.SetPolicyRequest;

            /**
             * Encodes the specified SetPolicyRequest message. Does not implicitly {@link mokv.v1.SetPolicyRequest.verify|verify} messages.
             * @param message SetPolicyRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetPolicyRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetPolicyRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetPolicyRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetPolicyRequest;
        }

        /** Properties of a CommitPolicyRequest. */
        interface ICommitPolicyRequest {

            /** CommitPolicyRequest policy */
            policy?: (string|null);

            /** CommitPolicyRequest model */
            model?: (string|null);
        }

        /** Represents a CommitPolicyRequest. */
        class CommitPolicyRequest {

            /**
             * Constructs a new CommitPolicyRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICommitPolicyRequest);

            /** CommitPolicyRequest policy. */
            policy: string;

            /** CommitPolicyRequest model. */
            model?: (string|null);

            /**
             * Creates a new CommitPolicyRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CommitPolicyRequest instance
             */
            static create(properties?: mokv.v1.ICommitPolicyRequest): mokv.v1.CommitPolicyRequest;

            /**
             * Encodes the specified CommitPolicyRequest message. Does not implicitly {@link mokv.v1.CommitPolicyRequest.verify|verify} messages.
             * @param message CommitPolicyRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICommitPolicyRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CommitPolicyRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CommitPolicyRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CommitPolicyRequest;
        }

        /** Properties of a SetPolicyResponse. */
        interface ISetPolicyResponse {

            /** SetPolicyResponse digest */
            digest?: (string|null);

            /** SetPolicyResponse warnings */
            warnings?: (string[]|null);

            /** SetPolicyResponse modelTaken */
            modelTaken?: (boolean|null);
        }

        /** Represents a SetPolicyResponse. */
        class SetPolicyResponse {

            /**
             * Constructs a new SetPolicyResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetPolicyResponse);

            /** SetPolicyResponse digest. */
            digest: string;

            /** SetPolicyResponse warnings. */
            warnings: string[];

            /** SetPolicyResponse modelTaken. */
            modelTaken: boolean;

            /**
             * Creates a new SetPolicyResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetPolicyResponse instance
             */
            static create(properties?: mokv.v1.ISetPolicyResponse): mokv.v1.SetPolicyResponse;

            /**
             * Encodes the specified SetPolicyResponse message. Does not implicitly {@link mokv.v1.SetPolicyResponse.verify|verify} messages.
             * @param message SetPolicyResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetPolicyResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetPolicyResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetPolicyResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetPolicyResponse;
        }

        /** Properties of a GetRotationRequest. */
        interface IGetRotationRequest {
        }

        /** Represents a GetRotationRequest. */
        class GetRotationRequest {

            /**
             * Constructs a new GetRotationRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGetRotationRequest);

            /**
             * Creates a new GetRotationRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GetRotationRequest instance
             */
            static create(properties?: mokv.v1.IGetRotationRequest): mokv.v1.GetRotationRequest;

            /**
             * Encodes the specified GetRotationRequest message. Does not implicitly {@link mokv.v1.GetRotationRequest.verify|verify} messages.
             * @param message GetRotationRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGetRotationRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GetRotationRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GetRotationRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GetRotationRequest;
        }

        /** Properties of a RotationStatus. */
        interface IRotationStatus {

            /** RotationStatus step */
            step?: (string|null);

            /** RotationStatus certificate */
            certificate?: (string|null);

            /** RotationStatus trustedMs */
            trustedMs?: (number|null);

            /** RotationStatus nodeId */
            nodeId?: (string|null);

            /** RotationStatus signerFingerprint */
            signerFingerprint?: (string|null);

            /** RotationStatus failure */
            failure?: (string|null);

            /** RotationStatus oldConnections */
            oldConnections?: (string[]|null);

            /** RotationStatus oldFingerprint */
            oldFingerprint?: (string|null);
        }

        /** Represents a RotationStatus. */
        class RotationStatus {

            /**
             * Constructs a new RotationStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRotationStatus);

            /** RotationStatus step. */
            step: string;

            /** RotationStatus certificate. */
            certificate: string;

            /** RotationStatus trustedMs. */
            trustedMs: number;

            /** RotationStatus nodeId. */
            nodeId: string;

            /** RotationStatus signerFingerprint. */
            signerFingerprint: string;

            /** RotationStatus failure. */
            failure: string;

            /** RotationStatus oldConnections. */
            oldConnections: string[];

            /** RotationStatus oldFingerprint. */
            oldFingerprint: string;

            /**
             * Creates a new RotationStatus instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RotationStatus instance
             */
            static create(properties?: mokv.v1.IRotationStatus): mokv.v1.RotationStatus;

            /**
             * Encodes the specified RotationStatus message. Does not implicitly {@link mokv.v1.RotationStatus.verify|verify} messages.
             * @param message RotationStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRotationStatus, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RotationStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RotationStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RotationStatus;
        }

        /** Properties of a RotationRequest. */
        interface IRotationRequest {

            /** RotationRequest step */
            step?: (string|null);

            /** RotationRequest certificate */
            certificate?: (string|null);

            /** RotationRequest key */
            key?: (string|null);
        }

        /** Represents a RotationRequest. */
        class RotationRequest {

            /**
             * Constructs a new RotationRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRotationRequest);

            /** RotationRequest step. */
            step: string;

            /** RotationRequest certificate. */
            certificate: string;

            /** RotationRequest key. */
            key: string;

            /**
             * Creates a new RotationRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RotationRequest instance
             */
            static create(properties?: mokv.v1.IRotationRequest): mokv.v1.RotationRequest;

            /**
             * Encodes the specified RotationRequest message. Does not implicitly {@link mokv.v1.RotationRequest.verify|verify} messages.
             * @param message RotationRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRotationRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RotationRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RotationRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RotationRequest;
        }

        /** Properties of a RotationResponse. */
        interface IRotationResponse {

            /** RotationResponse canceledInvitations */
            canceledInvitations?: (number|null);
        }

        /** Represents a RotationResponse. */
        class RotationResponse {

            /**
             * Constructs a new RotationResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRotationResponse);

            /** RotationResponse canceledInvitations. */
            canceledInvitations: number;

            /**
             * Creates a new RotationResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RotationResponse instance
             */
            static create(properties?: mokv.v1.IRotationResponse): mokv.v1.RotationResponse;

            /**
             * Encodes the specified RotationResponse message. Does not implicitly {@link mokv.v1.RotationResponse.verify|verify} messages.
             * @param message RotationResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRotationResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RotationResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RotationResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RotationResponse;
        }

        /** Properties of a Subject. */
        interface ISubject {

            /** Subject name */
            name?: (string|null);

            /** Subject isRole */
            isRole?: (boolean|null);

            /** Subject rules */
            rules?: (mokv.v1.IAccessRule[]|null);

            /** Subject roles */
            roles?: (string[]|null);

            /** Subject hasPassword */
            hasPassword?: (boolean|null);

            /** Subject tokens */
            tokens?: (mokv.v1.IToken[]|null);

            /** Subject certificates */
            certificates?: (mokv.v1.IIssuedCertificate[]|null);

            /** Subject createdMs */
            createdMs?: (number|null);

            /** Subject fileRules */
            fileRules?: (string[]|null);
        }

        /** Represents a Subject. */
        class Subject {

            /**
             * Constructs a new Subject.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISubject);

            /** Subject name. */
            name: string;

            /** Subject isRole. */
            isRole: boolean;

            /** Subject rules. */
            rules: mokv.v1.IAccessRule[];

            /** Subject roles. */
            roles: string[];

            /** Subject hasPassword. */
            hasPassword: boolean;

            /** Subject tokens. */
            tokens: mokv.v1.IToken[];

            /** Subject certificates. */
            certificates: mokv.v1.IIssuedCertificate[];

            /** Subject createdMs. */
            createdMs: number;

            /** Subject fileRules. */
            fileRules: string[];

            /**
             * Creates a new Subject instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Subject instance
             */
            static create(properties?: mokv.v1.ISubject): mokv.v1.Subject;

            /**
             * Encodes the specified Subject message. Does not implicitly {@link mokv.v1.Subject.verify|verify} messages.
             * @param message Subject message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISubject, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Subject message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Subject
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Subject;
        }

        /** Properties of an AccessRule. */
        interface IAccessRule {

            /** AccessRule action */
            action?: (string|null);

            /** AccessRule object */
            object?: (string|null);
        }

        /** Represents an AccessRule. */
        class AccessRule {

            /**
             * Constructs a new AccessRule.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IAccessRule);

            /** AccessRule action. */
            action: string;

            /** AccessRule object. */
            object: string;

            /**
             * Creates a new AccessRule instance using the specified properties.
             * @param [properties] Properties to set
             * @returns AccessRule instance
             */
            static create(properties?: mokv.v1.IAccessRule): mokv.v1.AccessRule;

            /**
             * Encodes the specified AccessRule message. Does not implicitly {@link mokv.v1.AccessRule.verify|verify} messages.
             * @param message AccessRule message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IAccessRule, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AccessRule message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns AccessRule
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.AccessRule;
        }

        /** Properties of a Token. */
        interface IToken {

            /** Token id */
            id?: (string|null);

            /** Token user */
            user?: (string|null);

            /** Token createdMs */
            createdMs?: (number|null);

            /** Token expiresMs */
            expiresMs?: (number|null);

            /** Token note */
            note?: (string|null);
        }

        /** Represents a Token. */
        class Token {

            /**
             * Constructs a new Token.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IToken);

            /** Token id. */
            id: string;

            /** Token user. */
            user: string;

            /** Token createdMs. */
            createdMs: number;

            /** Token expiresMs. */
            expiresMs: number;

            /** Token note. */
            note: string;

            /**
             * Creates a new Token instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Token instance
             */
            static create(properties?: mokv.v1.IToken): mokv.v1.Token;

            /**
             * Encodes the specified Token message. Does not implicitly {@link mokv.v1.Token.verify|verify} messages.
             * @param message Token message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IToken, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Token message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Token
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Token;
        }

        /** Properties of an IssuedCertificate. */
        interface IIssuedCertificate {

            /** IssuedCertificate serial */
            serial?: (string|null);

            /** IssuedCertificate expiresMs */
            expiresMs?: (number|null);

            /** IssuedCertificate issuedMs */
            issuedMs?: (number|null);

            /** IssuedCertificate issuer */
            issuer?: (string|null);
        }

        /** Represents an IssuedCertificate. */
        class IssuedCertificate {

            /**
             * Constructs a new IssuedCertificate.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IIssuedCertificate);

            /** IssuedCertificate serial. */
            serial: string;

            /** IssuedCertificate expiresMs. */
            expiresMs: number;

            /** IssuedCertificate issuedMs. */
            issuedMs: number;

            /** IssuedCertificate issuer. */
            issuer: string;

            /**
             * Creates a new IssuedCertificate instance using the specified properties.
             * @param [properties] Properties to set
             * @returns IssuedCertificate instance
             */
            static create(properties?: mokv.v1.IIssuedCertificate): mokv.v1.IssuedCertificate;

            /**
             * Encodes the specified IssuedCertificate message. Does not implicitly {@link mokv.v1.IssuedCertificate.verify|verify} messages.
             * @param message IssuedCertificate message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IIssuedCertificate, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IssuedCertificate message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns IssuedCertificate
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.IssuedCertificate;
        }

        /** Properties of a ListSubjectsRequest. */
        interface IListSubjectsRequest {
        }

        /** Represents a ListSubjectsRequest. */
        class ListSubjectsRequest {

            /**
             * Constructs a new ListSubjectsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListSubjectsRequest);

            /**
             * Creates a new ListSubjectsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListSubjectsRequest instance
             */
            static create(properties?: mokv.v1.IListSubjectsRequest): mokv.v1.ListSubjectsRequest;

            /**
             * Encodes the specified ListSubjectsRequest message. Does not implicitly {@link mokv.v1.ListSubjectsRequest.verify|verify} messages.
             * @param message ListSubjectsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListSubjectsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListSubjectsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListSubjectsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListSubjectsRequest;
        }

        /** Properties of a ListSubjectsResponse. */
        interface IListSubjectsResponse {

            /** ListSubjectsResponse subjects */
            subjects?: (mokv.v1.ISubject[]|null);
        }

        /** Represents a ListSubjectsResponse. */
        class ListSubjectsResponse {

            /**
             * Constructs a new ListSubjectsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListSubjectsResponse);

            /** ListSubjectsResponse subjects. */
            subjects: mokv.v1.ISubject[];

            /**
             * Creates a new ListSubjectsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListSubjectsResponse instance
             */
            static create(properties?: mokv.v1.IListSubjectsResponse): mokv.v1.ListSubjectsResponse;

            /**
             * Encodes the specified ListSubjectsResponse message. Does not implicitly {@link mokv.v1.ListSubjectsResponse.verify|verify} messages.
             * @param message ListSubjectsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListSubjectsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListSubjectsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListSubjectsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListSubjectsResponse;
        }

        /** Properties of a ChangeSubjectRequest. */
        interface IChangeSubjectRequest {

            /** ChangeSubjectRequest name */
            name?: (string|null);

            /** ChangeSubjectRequest isRole */
            isRole?: (boolean|null);

            /** ChangeSubjectRequest add */
            add?: (boolean|null);

            /** ChangeSubjectRequest grant */
            grant?: (mokv.v1.IAccessRule[]|null);

            /** ChangeSubjectRequest revoke */
            revoke?: (mokv.v1.IAccessRule[]|null);

            /** ChangeSubjectRequest grantRoles */
            grantRoles?: (string[]|null);

            /** ChangeSubjectRequest revokeRoles */
            revokeRoles?: (string[]|null);

            /** ChangeSubjectRequest password */
            password?: (string|null);

            /** ChangeSubjectRequest certificate */
            certificate?: (mokv.v1.IIssuedCertificate|null);
        }

        /** Represents a ChangeSubjectRequest. */
        class ChangeSubjectRequest {

            /**
             * Constructs a new ChangeSubjectRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IChangeSubjectRequest);

            /** ChangeSubjectRequest name. */
            name: string;

            /** ChangeSubjectRequest isRole. */
            isRole: boolean;

            /** ChangeSubjectRequest add. */
            add: boolean;

            /** ChangeSubjectRequest grant. */
            grant: mokv.v1.IAccessRule[];

            /** ChangeSubjectRequest revoke. */
            revoke: mokv.v1.IAccessRule[];

            /** ChangeSubjectRequest grantRoles. */
            grantRoles: string[];

            /** ChangeSubjectRequest revokeRoles. */
            revokeRoles: string[];

            /** ChangeSubjectRequest password. */
            password?: (string|null);

            /** ChangeSubjectRequest certificate. */
            certificate?: (mokv.v1.IIssuedCertificate|null);

            /**
             * Creates a new ChangeSubjectRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ChangeSubjectRequest instance
             */
            static create(properties?: mokv.v1.IChangeSubjectRequest): mokv.v1.ChangeSubjectRequest;

            /**
             * Encodes the specified ChangeSubjectRequest message. Does not implicitly {@link mokv.v1.ChangeSubjectRequest.verify|verify} messages.
             * @param message ChangeSubjectRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IChangeSubjectRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeSubjectRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ChangeSubjectRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ChangeSubjectRequest;
        }

        /** Properties of an IssueCertificateRequest. */
        interface IIssueCertificateRequest {

            /** IssueCertificateRequest change */
            change?: (mokv.v1.IChangeSubjectRequest|null);

            /** IssueCertificateRequest publicKey */
            publicKey?: (Uint8Array|null);

            /** IssueCertificateRequest ttlMs */
            ttlMs?: (number|null);
        }

        /** Represents an IssueCertificateRequest. */
        class IssueCertificateRequest {

            /**
             * Constructs a new IssueCertificateRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IIssueCertificateRequest);

            /** IssueCertificateRequest change. */
            change?: (mokv.v1.IChangeSubjectRequest|null);

            /** IssueCertificateRequest publicKey. */
            publicKey: Uint8Array;

            /** IssueCertificateRequest ttlMs. */
            ttlMs: number;

            /**
             * Creates a new IssueCertificateRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns IssueCertificateRequest instance
             */
            static create(properties?: mokv.v1.IIssueCertificateRequest): mokv.v1.IssueCertificateRequest;

            /**
             * Encodes the specified IssueCertificateRequest message. Does not implicitly {@link mokv.v1.IssueCertificateRequest.verify|verify} messages.
             * @param message IssueCertificateRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IIssueCertificateRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IssueCertificateRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns IssueCertificateRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.IssueCertificateRequest;
        }

        /** Properties of an IssueCertificateResponse. */
        interface IIssueCertificateResponse {

            /** IssueCertificateResponse subject */
            subject?: (mokv.v1.ISubject|null);

            /** IssueCertificateResponse certificate */
            certificate?: (string|null);

            /** IssueCertificateResponse ca */
            ca?: (string|null);

            /** IssueCertificateResponse warnings */
            warnings?: (string[]|null);
        }

        /** Represents an IssueCertificateResponse. */
        class IssueCertificateResponse {

            /**
             * Constructs a new IssueCertificateResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IIssueCertificateResponse);

            /** IssueCertificateResponse subject. */
            subject?: (mokv.v1.ISubject|null);

            /** IssueCertificateResponse certificate. */
            certificate: string;

            /** IssueCertificateResponse ca. */
            ca: string;

            /** IssueCertificateResponse warnings. */
            warnings: string[];

            /**
             * Creates a new IssueCertificateResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns IssueCertificateResponse instance
             */
            static create(properties?: mokv.v1.IIssueCertificateResponse): mokv.v1.IssueCertificateResponse;

            /**
             * Encodes the specified IssueCertificateResponse message. Does not implicitly {@link mokv.v1.IssueCertificateResponse.verify|verify} messages.
             * @param message IssueCertificateResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IIssueCertificateResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IssueCertificateResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns IssueCertificateResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.IssueCertificateResponse;
        }

        /** Properties of a RemoveSubjectRequest. */
        interface IRemoveSubjectRequest {

            /** RemoveSubjectRequest name */
            name?: (string|null);

            /** RemoveSubjectRequest isRole */
            isRole?: (boolean|null);
        }

        /** Represents a RemoveSubjectRequest. */
        class RemoveSubjectRequest {

            /**
             * Constructs a new RemoveSubjectRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRemoveSubjectRequest);

            /** RemoveSubjectRequest name. */
            name: string;

            /** RemoveSubjectRequest isRole. */
            isRole: boolean;

            /**
             * Creates a new RemoveSubjectRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RemoveSubjectRequest instance
             */
            static create(properties?: mokv.v1.IRemoveSubjectRequest): mokv.v1.RemoveSubjectRequest;

            /**
             * Encodes the specified RemoveSubjectRequest message. Does not implicitly {@link mokv.v1.RemoveSubjectRequest.verify|verify} messages.
             * @param message RemoveSubjectRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRemoveSubjectRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveSubjectRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RemoveSubjectRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RemoveSubjectRequest;
        }

        /** Properties of a SubjectResponse. */
        interface ISubjectResponse {

            /** SubjectResponse subject */
            subject?: (mokv.v1.ISubject|null);

            /** SubjectResponse warnings */
            warnings?: (string[]|null);

            /** SubjectResponse certificatesRevoked */
            certificatesRevoked?: (boolean|null);

            /** SubjectResponse revocationSkipped */
            revocationSkipped?: (boolean|null);
        }

        /** Represents a SubjectResponse. */
        class SubjectResponse {

            /**
             * Constructs a new SubjectResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISubjectResponse);

            /** SubjectResponse subject. */
            subject?: (mokv.v1.ISubject|null);

            /** SubjectResponse warnings. */
            warnings: string[];

            /** SubjectResponse certificatesRevoked. */
            certificatesRevoked: boolean;

            /** SubjectResponse revocationSkipped. */
            revocationSkipped: boolean;

            /**
             * Creates a new SubjectResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SubjectResponse instance
             */
            static create(properties?: mokv.v1.ISubjectResponse): mokv.v1.SubjectResponse;

            /**
             * Encodes the specified SubjectResponse message. Does not implicitly {@link mokv.v1.SubjectResponse.verify|verify} messages.
             * @param message SubjectResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISubjectResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SubjectResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SubjectResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SubjectResponse;
        }

        /** Properties of a SetTokenAuthRequest. */
        interface ISetTokenAuthRequest {

            /** SetTokenAuthRequest enabled */
            enabled?: (boolean|null);

            /** SetTokenAuthRequest force */
            force?: (boolean|null);
        }

        /** Represents a SetTokenAuthRequest. */
        class SetTokenAuthRequest {

            /**
             * Constructs a new SetTokenAuthRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetTokenAuthRequest);

            /** SetTokenAuthRequest enabled. */
            enabled: boolean;

            /** SetTokenAuthRequest force. */
            force: boolean;

            /**
             * Creates a new SetTokenAuthRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetTokenAuthRequest instance
             */
            static create(properties?: mokv.v1.ISetTokenAuthRequest): mokv.v1.SetTokenAuthRequest;

            /**
             * Encodes the specified SetTokenAuthRequest message. Does not implicitly {@link mokv.v1.SetTokenAuthRequest.verify|verify} messages.
             * @param message SetTokenAuthRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetTokenAuthRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetTokenAuthRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetTokenAuthRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetTokenAuthRequest;
        }

        /** Properties of a SetTokenAuthResponse. */
        interface ISetTokenAuthResponse {

            /** SetTokenAuthResponse warnings */
            warnings?: (string[]|null);
        }

        /** Represents a SetTokenAuthResponse. */
        class SetTokenAuthResponse {

            /**
             * Constructs a new SetTokenAuthResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetTokenAuthResponse);

            /** SetTokenAuthResponse warnings. */
            warnings: string[];

            /**
             * Creates a new SetTokenAuthResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetTokenAuthResponse instance
             */
            static create(properties?: mokv.v1.ISetTokenAuthResponse): mokv.v1.SetTokenAuthResponse;

            /**
             * Encodes the specified SetTokenAuthResponse message. Does not implicitly {@link mokv.v1.SetTokenAuthResponse.verify|verify} messages.
             * @param message SetTokenAuthResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetTokenAuthResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetTokenAuthResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetTokenAuthResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetTokenAuthResponse;
        }

        /** Properties of a CreateTokenRequest. */
        interface ICreateTokenRequest {

            /** CreateTokenRequest user */
            user?: (string|null);

            /** CreateTokenRequest ttlMs */
            ttlMs?: (number|null);

            /** CreateTokenRequest note */
            note?: (string|null);
        }

        /** Represents a CreateTokenRequest. */
        class CreateTokenRequest {

            /**
             * Constructs a new CreateTokenRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICreateTokenRequest);

            /** CreateTokenRequest user. */
            user: string;

            /** CreateTokenRequest ttlMs. */
            ttlMs: number;

            /** CreateTokenRequest note. */
            note: string;

            /**
             * Creates a new CreateTokenRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CreateTokenRequest instance
             */
            static create(properties?: mokv.v1.ICreateTokenRequest): mokv.v1.CreateTokenRequest;

            /**
             * Encodes the specified CreateTokenRequest message. Does not implicitly {@link mokv.v1.CreateTokenRequest.verify|verify} messages.
             * @param message CreateTokenRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICreateTokenRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CreateTokenRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CreateTokenRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CreateTokenRequest;
        }

        /** Properties of a RevokeTokenRequest. */
        interface IRevokeTokenRequest {

            /** RevokeTokenRequest id */
            id?: (string|null);
        }

        /** Represents a RevokeTokenRequest. */
        class RevokeTokenRequest {

            /**
             * Constructs a new RevokeTokenRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevokeTokenRequest);

            /** RevokeTokenRequest id. */
            id: string;

            /**
             * Creates a new RevokeTokenRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevokeTokenRequest instance
             */
            static create(properties?: mokv.v1.IRevokeTokenRequest): mokv.v1.RevokeTokenRequest;

            /**
             * Encodes the specified RevokeTokenRequest message. Does not implicitly {@link mokv.v1.RevokeTokenRequest.verify|verify} messages.
             * @param message RevokeTokenRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevokeTokenRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokeTokenRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevokeTokenRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevokeTokenRequest;
        }

        /** Properties of a TokenResponse. */
        interface ITokenResponse {

            /** TokenResponse token */
            token?: (mokv.v1.IToken|null);

            /** TokenResponse secret */
            secret?: (string|null);

            /** TokenResponse warnings */
            warnings?: (string[]|null);
        }

        /** Represents a TokenResponse. */
        class TokenResponse {

            /**
             * Constructs a new TokenResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITokenResponse);

            /** TokenResponse token. */
            token?: (mokv.v1.IToken|null);

            /** TokenResponse secret. */
            secret: string;

            /** TokenResponse warnings. */
            warnings: string[];

            /**
             * Creates a new TokenResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TokenResponse instance
             */
            static create(properties?: mokv.v1.ITokenResponse): mokv.v1.TokenResponse;

            /**
             * Encodes the specified TokenResponse message. Does not implicitly {@link mokv.v1.TokenResponse.verify|verify} messages.
             * @param message TokenResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITokenResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TokenResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TokenResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TokenResponse;
        }

        /** Properties of a Revocation. */
        interface IRevocation {

            /** Revocation serial */
            serial?: (string|null);

            /** Revocation user */
            user?: (string|null);

            /** Revocation revokedMs */
            revokedMs?: (number|null);

            /** Revocation expiresMs */
            expiresMs?: (number|null);
        }

        /** Represents a Revocation. */
        class Revocation {

            /**
             * Constructs a new Revocation.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevocation);

            /** Revocation serial. */
            serial: string;

            /** Revocation user. */
            user: string;

            /** Revocation revokedMs. */
            revokedMs: number;

            /** Revocation expiresMs. */
            expiresMs: number;

            /**
             * Creates a new Revocation instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Revocation instance
             */
            static create(properties?: mokv.v1.IRevocation): mokv.v1.Revocation;

            /**
             * Encodes the specified Revocation message. Does not implicitly {@link mokv.v1.Revocation.verify|verify} messages.
             * @param message Revocation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevocation, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Revocation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Revocation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Revocation;
        }

        /** Properties of a RevocationTarget. */
        interface IRevocationTarget {

            /** RevocationTarget user */
            user?: (string|null);

            /** RevocationTarget serial */
            serial?: (string|null);

            /** RevocationTarget certificate */
            certificate?: (string|null);

            /** RevocationTarget clusterId */
            clusterId?: (string|null);

            /** RevocationTarget maySkip */
            maySkip?: (boolean|null);
        }

        /** Represents a RevocationTarget. */
        class RevocationTarget {

            /**
             * Constructs a new RevocationTarget.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevocationTarget);

            /** RevocationTarget user. */
            user: string;

            /** RevocationTarget serial. */
            serial: string;

            /** RevocationTarget certificate. */
            certificate: string;

            /** RevocationTarget clusterId. */
            clusterId: string;

            /** RevocationTarget maySkip. */
            maySkip: boolean;

            /**
             * Creates a new RevocationTarget instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevocationTarget instance
             */
            static create(properties?: mokv.v1.IRevocationTarget): mokv.v1.RevocationTarget;

            /**
             * Encodes the specified RevocationTarget message. Does not implicitly {@link mokv.v1.RevocationTarget.verify|verify} messages.
             * @param message RevocationTarget message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevocationTarget, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevocationTarget message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevocationTarget
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevocationTarget;
        }

        /** Properties of a RevokeCertificatesRequest. */
        interface IRevokeCertificatesRequest {

            /** RevokeCertificatesRequest targets */
            targets?: (mokv.v1.IRevocationTarget[]|null);

            /** RevokeCertificatesRequest force */
            force?: (boolean|null);
        }

        /** Represents a RevokeCertificatesRequest. */
        class RevokeCertificatesRequest {

            /**
             * Constructs a new RevokeCertificatesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevokeCertificatesRequest);

            /** RevokeCertificatesRequest targets. */
            targets: mokv.v1.IRevocationTarget[];

            /** RevokeCertificatesRequest force. */
            force: boolean;

            /**
             * Creates a new RevokeCertificatesRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevokeCertificatesRequest instance
             */
            static create(properties?: mokv.v1.IRevokeCertificatesRequest): mokv.v1.RevokeCertificatesRequest;

            /**
             * Encodes the specified RevokeCertificatesRequest message. Does not implicitly {@link mokv.v1.RevokeCertificatesRequest.verify|verify} messages.
             * @param message RevokeCertificatesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevokeCertificatesRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokeCertificatesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevokeCertificatesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevokeCertificatesRequest;
        }

        /** Properties of a RevokeCertificatesResponse. */
        interface IRevokeCertificatesResponse {

            /** RevokeCertificatesResponse results */
            results?: (mokv.v1.RevokeCertificatesResponse.IResult[]|null);

            /** RevokeCertificatesResponse warnings */
            warnings?: (string[]|null);
        }

        /** Represents a RevokeCertificatesResponse. */
        class RevokeCertificatesResponse {

            /**
             * Constructs a new RevokeCertificatesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevokeCertificatesResponse);

            /** RevokeCertificatesResponse results. */
            results: mokv.v1.RevokeCertificatesResponse.IResult[];

            /** RevokeCertificatesResponse warnings. */
            warnings: string[];

            /**
             * Creates a new RevokeCertificatesResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevokeCertificatesResponse instance
             */
            static create(properties?: mokv.v1.IRevokeCertificatesResponse): mokv.v1.RevokeCertificatesResponse;

            /**
             * Encodes the specified RevokeCertificatesResponse message. Does not implicitly {@link mokv.v1.RevokeCertificatesResponse.verify|verify} messages.
             * @param message RevokeCertificatesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevokeCertificatesResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokeCertificatesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevokeCertificatesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevokeCertificatesResponse;
        }

        namespace RevokeCertificatesResponse {

            /** Properties of a Result. */
            interface IResult {

                /** Result revocations */
                revocations?: (mokv.v1.IRevocation[]|null);

                /** Result refusal */
                refusal?: (string|null);

                /** Result hint */
                hint?: (string|null);
            }

            /** Represents a Result. */
            class Result {

                /**
                 * Constructs a new Result.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.RevokeCertificatesResponse.IResult);

                /** Result revocations. */
                revocations: mokv.v1.IRevocation[];

                /** Result refusal. */
                refusal: string;

                /** Result hint. */
                hint: string;

                /**
                 * Creates a new Result instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Result instance
                 */
                static create(properties?: mokv.v1.RevokeCertificatesResponse.IResult): mokv.v1.RevokeCertificatesResponse.Result;

                /**
                 * Encodes the specified Result message. Does not implicitly {@link mokv.v1.RevokeCertificatesResponse.Result.verify|verify} messages.
                 * @param message Result message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.RevokeCertificatesResponse.IResult, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Result message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Result
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevokeCertificatesResponse.Result;
            }
        }

        /** Properties of a ListRevocationsRequest. */
        interface IListRevocationsRequest {
        }

        /** Represents a ListRevocationsRequest. */
        class ListRevocationsRequest {

            /**
             * Constructs a new ListRevocationsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListRevocationsRequest);

            /**
             * Creates a new ListRevocationsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListRevocationsRequest instance
             */
            static create(properties?: mokv.v1.IListRevocationsRequest): mokv.v1.ListRevocationsRequest;

            /**
             * Encodes the specified ListRevocationsRequest message. Does not implicitly {@link mokv.v1.ListRevocationsRequest.verify|verify} messages.
             * @param message ListRevocationsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListRevocationsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListRevocationsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListRevocationsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListRevocationsRequest;
        }

        /** Properties of a ListRevocationsResponse. */
        interface IListRevocationsResponse {

            /** ListRevocationsResponse revocations */
            revocations?: (mokv.v1.IRevocation[]|null);
        }

        /** Represents a ListRevocationsResponse. */
        class ListRevocationsResponse {

            /**
             * Constructs a new ListRevocationsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListRevocationsResponse);

            /** ListRevocationsResponse revocations. */
            revocations: mokv.v1.IRevocation[];

            /**
             * Creates a new ListRevocationsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListRevocationsResponse instance
             */
            static create(properties?: mokv.v1.IListRevocationsResponse): mokv.v1.ListRevocationsResponse;

            /**
             * Encodes the specified ListRevocationsResponse message. Does not implicitly {@link mokv.v1.ListRevocationsResponse.verify|verify} messages.
             * @param message ListRevocationsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListRevocationsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListRevocationsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListRevocationsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListRevocationsResponse;
        }

        /** Properties of a MembersRequest. */
        interface IMembersRequest {
        }

        /** Represents a MembersRequest. */
        class MembersRequest {

            /**
             * Constructs a new MembersRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IMembersRequest);

            /**
             * Creates a new MembersRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns MembersRequest instance
             */
            static create(properties?: mokv.v1.IMembersRequest): mokv.v1.MembersRequest;

            /**
             * Encodes the specified MembersRequest message. Does not implicitly {@link mokv.v1.MembersRequest.verify|verify} messages.
             * @param message MembersRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IMembersRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MembersRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MembersRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.MembersRequest;
        }

        /** Properties of a MembersResponse. */
        interface IMembersResponse {

            /** MembersResponse nodeId */
            nodeId?: (string|null);

            /** MembersResponse encrypted */
            encrypted?: (boolean|null);

            /** MembersResponse members */
            members?: (mokv.v1.IPoolMember[]|null);
        }

        /** Represents a MembersResponse. */
        class MembersResponse {

            /**
             * Constructs a new MembersResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IMembersResponse);

            /** MembersResponse nodeId. */
            nodeId: string;

            /** MembersResponse encrypted. */
            encrypted: boolean;

            /** MembersResponse members. */
            members: mokv.v1.IPoolMember[];

            /**
             * Creates a new MembersResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns MembersResponse instance
             */
            static create(properties?: mokv.v1.IMembersResponse): mokv.v1.MembersResponse;

            /**
             * Encodes the specified MembersResponse message. Does not implicitly {@link mokv.v1.MembersResponse.verify|verify} messages.
             * @param message MembersResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IMembersResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MembersResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns MembersResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.MembersResponse;
        }

        /** Properties of a PoolMember. */
        interface IPoolMember {

            /** PoolMember name */
            name?: (string|null);

            /** PoolMember addr */
            addr?: (string|null);

            /** PoolMember status */
            status?: (string|null);

            /** PoolMember tags */
            tags?: ({ [k: string]: string }|null);

            /** PoolMember incarnation */
            incarnation?: (number|null);

            /** PoolMember rttMs */
            rttMs?: (number|null);
        }

        /** Represents a PoolMember. */
        class PoolMember {

            /**
             * Constructs a new PoolMember.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPoolMember);

            /** PoolMember name. */
            name: string;

            /** PoolMember addr. */
            addr: string;

            /** PoolMember status. */
            status: string;

            /** PoolMember tags. */
            tags: { [k: string]: string };

            /** PoolMember incarnation. */
            incarnation: number;

            /** PoolMember rttMs. */
            rttMs?: (number|null);

            /**
             * Creates a new PoolMember instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PoolMember instance
             */
            static create(properties?: mokv.v1.IPoolMember): mokv.v1.PoolMember;

            /**
             * Encodes the specified PoolMember message. Does not implicitly {@link mokv.v1.PoolMember.verify|verify} messages.
             * @param message PoolMember message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPoolMember, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PoolMember message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PoolMember
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PoolMember;
        }

        /** Properties of a RttRequest. */
        interface IRttRequest {

            /** RttRequest from */
            from?: (string|null);

            /** RttRequest to */
            to?: (string|null);
        }

        /** Represents a RttRequest. */
        class RttRequest {

            /**
             * Constructs a new RttRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRttRequest);

            /** RttRequest from. */
            from: string;

            /** RttRequest to. */
            to: string;

            /**
             * Creates a new RttRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RttRequest instance
             */
            static create(properties?: mokv.v1.IRttRequest): mokv.v1.RttRequest;

            /**
             * Encodes the specified RttRequest message. Does not implicitly {@link mokv.v1.RttRequest.verify|verify} messages.
             * @param message RttRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRttRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RttRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RttRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RttRequest;
        }

        /** Properties of a RttResponse. */
        interface IRttResponse {

            /** RttResponse rttMs */
            rttMs?: (number|null);
        }

        /** Represents a RttResponse. */
        class RttResponse {

            /**
             * Constructs a new RttResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRttResponse);

            /** RttResponse rttMs. */
            rttMs: number;

            /**
             * Creates a new RttResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RttResponse instance
             */
            static create(properties?: mokv.v1.IRttResponse): mokv.v1.RttResponse;

            /**
             * Encodes the specified RttResponse message. Does not implicitly {@link mokv.v1.RttResponse.verify|verify} messages.
             * @param message RttResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRttResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RttResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RttResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RttResponse;
        }

        /** Properties of an EventsRequest. */
        interface IEventsRequest {
        }

        /** Represents an EventsRequest. */
        class EventsRequest {

            /**
             * Constructs a new EventsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IEventsRequest);

            /**
             * Creates a new EventsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns EventsRequest instance
             */
            static create(properties?: mokv.v1.IEventsRequest): mokv.v1.EventsRequest;

            /**
             * Encodes the specified EventsRequest message. Does not implicitly {@link mokv.v1.EventsRequest.verify|verify} messages.
             * @param message EventsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IEventsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EventsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns EventsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.EventsRequest;
        }

        /** Properties of a PoolEvent. */
        interface IPoolEvent {

            /** PoolEvent timeMs */
            timeMs?: (number|null);

            /** PoolEvent type */
            type?: (string|null);

            /** PoolEvent member */
            member?: (mokv.v1.IPoolMember|null);

            /** PoolEvent name */
            name?: (string|null);

            /** PoolEvent payload */
            payload?: (Uint8Array|null);
        }

        /** Represents a PoolEvent. */
        class PoolEvent {

            /**
             * Constructs a new PoolEvent.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IPoolEvent);

            /** PoolEvent timeMs. */
            timeMs: number;

            /** PoolEvent type. */
            type: string;

            /** PoolEvent member. */
            member?: (mokv.v1.IPoolMember|null);

            /** PoolEvent name. */
            name: string;

            /** PoolEvent payload. */
            payload: Uint8Array;

            /**
             * Creates a new PoolEvent instance using the specified properties.
             * @param [properties] Properties to set
             * @returns PoolEvent instance
             */
            static create(properties?: mokv.v1.IPoolEvent): mokv.v1.PoolEvent;

            /**
             * Encodes the specified PoolEvent message. Does not implicitly {@link mokv.v1.PoolEvent.verify|verify} messages.
             * @param message PoolEvent message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IPoolEvent, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PoolEvent message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns PoolEvent
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.PoolEvent;
        }

        /** Properties of a JoinRequest. */
        interface IJoinRequest {

            /** JoinRequest addrs */
            addrs?: (string[]|null);
        }

        /** Represents a JoinRequest. */
        class JoinRequest {

            /**
             * Constructs a new JoinRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IJoinRequest);

            /** JoinRequest addrs. */
            addrs: string[];

            /**
             * Creates a new JoinRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns JoinRequest instance
             */
            static create(properties?: mokv.v1.IJoinRequest): mokv.v1.JoinRequest;

            /**
             * Encodes the specified JoinRequest message. Does not implicitly {@link mokv.v1.JoinRequest.verify|verify} messages.
             * @param message JoinRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IJoinRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a JoinRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns JoinRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.JoinRequest;
        }

        /** Properties of a JoinResponse. */
        interface IJoinResponse {

            /** JoinResponse results */
            results?: (mokv.v1.IJoinResult[]|null);
        }

        /** Represents a JoinResponse. */
        class JoinResponse {

            /**
             * Constructs a new JoinResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IJoinResponse);

            /** JoinResponse results. */
            results: mokv.v1.IJoinResult[];

            /**
             * Creates a new JoinResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns JoinResponse instance
             */
            static create(properties?: mokv.v1.IJoinResponse): mokv.v1.JoinResponse;

            /**
             * Encodes the specified JoinResponse message. Does not implicitly {@link mokv.v1.JoinResponse.verify|verify} messages.
             * @param message JoinResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IJoinResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a JoinResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns JoinResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.JoinResponse;
        }

        /** Properties of a JoinResult. */
        interface IJoinResult {

            /** JoinResult addr */
            addr?: (string|null);

            /** JoinResult failure */
            failure?: (string|null);
        }

        /** Represents a JoinResult. */
        class JoinResult {

            /**
             * Constructs a new JoinResult.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IJoinResult);

            /** JoinResult addr. */
            addr: string;

            /** JoinResult failure. */
            failure: string;

            /**
             * Creates a new JoinResult instance using the specified properties.
             * @param [properties] Properties to set
             * @returns JoinResult instance
             */
            static create(properties?: mokv.v1.IJoinResult): mokv.v1.JoinResult;

            /**
             * Encodes the specified JoinResult message. Does not implicitly {@link mokv.v1.JoinResult.verify|verify} messages.
             * @param message JoinResult message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IJoinResult, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a JoinResult message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns JoinResult
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.JoinResult;
        }

        /** Properties of a ForceLeaveRequest. */
        interface IForceLeaveRequest {

            /** ForceLeaveRequest name */
            name?: (string|null);

            /** ForceLeaveRequest prune */
            prune?: (boolean|null);
        }

        /** Represents a ForceLeaveRequest. */
        class ForceLeaveRequest {

            /**
             * Constructs a new ForceLeaveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IForceLeaveRequest);

            /** ForceLeaveRequest name. */
            name: string;

            /** ForceLeaveRequest prune. */
            prune: boolean;

            /**
             * Creates a new ForceLeaveRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ForceLeaveRequest instance
             */
            static create(properties?: mokv.v1.IForceLeaveRequest): mokv.v1.ForceLeaveRequest;

            /**
             * Encodes the specified ForceLeaveRequest message. Does not implicitly {@link mokv.v1.ForceLeaveRequest.verify|verify} messages.
             * @param message ForceLeaveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IForceLeaveRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForceLeaveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ForceLeaveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ForceLeaveRequest;
        }

        /** Properties of a ForceLeaveResponse. */
        interface IForceLeaveResponse {
        }

        /** Represents a ForceLeaveResponse. */
        class ForceLeaveResponse {

            /**
             * Constructs a new ForceLeaveResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IForceLeaveResponse);

            /**
             * Creates a new ForceLeaveResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ForceLeaveResponse instance
             */
            static create(properties?: mokv.v1.IForceLeaveResponse): mokv.v1.ForceLeaveResponse;

            /**
             * Encodes the specified ForceLeaveResponse message. Does not implicitly {@link mokv.v1.ForceLeaveResponse.verify|verify} messages.
             * @param message ForceLeaveResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IForceLeaveResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForceLeaveResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ForceLeaveResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ForceLeaveResponse;
        }

        /** Properties of a LeaveRequest. */
        interface ILeaveRequest {
        }

        /** Represents a LeaveRequest. */
        class LeaveRequest {

            /**
             * Constructs a new LeaveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ILeaveRequest);

            /**
             * Creates a new LeaveRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns LeaveRequest instance
             */
            static create(properties?: mokv.v1.ILeaveRequest): mokv.v1.LeaveRequest;

            /**
             * Encodes the specified LeaveRequest message. Does not implicitly {@link mokv.v1.LeaveRequest.verify|verify} messages.
             * @param message LeaveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ILeaveRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LeaveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.LeaveRequest;
        }

        /** Properties of a LeaveResponse. */
        interface ILeaveResponse {
        }

        /** Represents a LeaveResponse. */
        class LeaveResponse {

            /**
             * Constructs a new LeaveResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ILeaveResponse);

            /**
             * Creates a new LeaveResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns LeaveResponse instance
             */
            static create(properties?: mokv.v1.ILeaveResponse): mokv.v1.LeaveResponse;

            /**
             * Encodes the specified LeaveResponse message. Does not implicitly {@link mokv.v1.LeaveResponse.verify|verify} messages.
             * @param message LeaveResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ILeaveResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaveResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns LeaveResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.LeaveResponse;
        }

        /** Properties of a KeysRequest. */
        interface IKeysRequest {

            /** KeysRequest operation */
            operation?: (string|null);

            /** KeysRequest key */
            key?: (Uint8Array|null);
        }

        /** Represents a KeysRequest. */
        class KeysRequest {

            /**
             * Constructs a new KeysRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeysRequest);

            /** KeysRequest operation. */
            operation: string;

            /** KeysRequest key. */
            key: Uint8Array;

            /**
             * Creates a new KeysRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeysRequest instance
             */
            static create(properties?: mokv.v1.IKeysRequest): mokv.v1.KeysRequest;

            /**
             * Encodes the specified KeysRequest message. Does not implicitly {@link mokv.v1.KeysRequest.verify|verify} messages.
             * @param message KeysRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeysRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeysRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeysRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeysRequest;
        }

        /** Properties of a KeysResponse. */
        interface IKeysResponse {

            /** KeysResponse answers */
            answers?: (mokv.v1.IKeyAnswer[]|null);

            /** KeysResponse shared */
            shared?: (boolean|null);

            /** KeysResponse commitFailure */
            commitFailure?: (string|null);
        }

        /** Represents a KeysResponse. */
        class KeysResponse {

            /**
             * Constructs a new KeysResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeysResponse);

            /** KeysResponse answers. */
            answers: mokv.v1.IKeyAnswer[];

            /** KeysResponse shared. */
            shared: boolean;

            /** KeysResponse commitFailure. */
            commitFailure: string;

            /**
             * Creates a new KeysResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeysResponse instance
             */
            static create(properties?: mokv.v1.IKeysResponse): mokv.v1.KeysResponse;

            /**
             * Encodes the specified KeysResponse message. Does not implicitly {@link mokv.v1.KeysResponse.verify|verify} messages.
             * @param message KeysResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeysResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeysResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeysResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeysResponse;
        }

        /** Properties of a KeyAnswer. */
        interface IKeyAnswer {

            /** KeyAnswer name */
            name?: (string|null);

            /** KeyAnswer ok */
            ok?: (boolean|null);

            /** KeyAnswer message */
            message?: (string|null);

            /** KeyAnswer keys */
            keys?: (string[]|null);

            /** KeyAnswer primaryKey */
            primaryKey?: (string|null);
        }

        /** Represents a KeyAnswer. */
        class KeyAnswer {

            /**
             * Constructs a new KeyAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeyAnswer);

            /** KeyAnswer name. */
            name: string;

            /** KeyAnswer ok. */
            ok: boolean;

            /** KeyAnswer message. */
            message: string;

            /** KeyAnswer keys. */
            keys: string[];

            /** KeyAnswer primaryKey. */
            primaryKey: string;

            /**
             * Creates a new KeyAnswer instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeyAnswer instance
             */
            static create(properties?: mokv.v1.IKeyAnswer): mokv.v1.KeyAnswer;

            /**
             * Encodes the specified KeyAnswer message. Does not implicitly {@link mokv.v1.KeyAnswer.verify|verify} messages.
             * @param message KeyAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeyAnswer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeyAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeyAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeyAnswer;
        }

        /** Properties of a SendEventRequest. */
        interface ISendEventRequest {

            /** SendEventRequest name */
            name?: (string|null);

            /** SendEventRequest payload */
            payload?: (Uint8Array|null);
        }

        /** Represents a SendEventRequest. */
        class SendEventRequest {

            /**
             * Constructs a new SendEventRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISendEventRequest);

            /** SendEventRequest name. */
            name: string;

            /** SendEventRequest payload. */
            payload: Uint8Array;

            /**
             * Creates a new SendEventRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SendEventRequest instance
             */
            static create(properties?: mokv.v1.ISendEventRequest): mokv.v1.SendEventRequest;

            /**
             * Encodes the specified SendEventRequest message. Does not implicitly {@link mokv.v1.SendEventRequest.verify|verify} messages.
             * @param message SendEventRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISendEventRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SendEventRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SendEventRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SendEventRequest;
        }

        /** Properties of a SendEventResponse. */
        interface ISendEventResponse {
        }

        /** Represents a SendEventResponse. */
        class SendEventResponse {

            /**
             * Constructs a new SendEventResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISendEventResponse);

            /**
             * Creates a new SendEventResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SendEventResponse instance
             */
            static create(properties?: mokv.v1.ISendEventResponse): mokv.v1.SendEventResponse;

            /**
             * Encodes the specified SendEventResponse message. Does not implicitly {@link mokv.v1.SendEventResponse.verify|verify} messages.
             * @param message SendEventResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISendEventResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SendEventResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SendEventResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SendEventResponse;
        }

        /** Properties of a QueryRequest. */
        interface IQueryRequest {

            /** QueryRequest name */
            name?: (string|null);

            /** QueryRequest payload */
            payload?: (Uint8Array|null);
        }

        /** Represents a QueryRequest. */
        class QueryRequest {

            /**
             * Constructs a new QueryRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IQueryRequest);

            /** QueryRequest name. */
            name: string;

            /** QueryRequest payload. */
            payload: Uint8Array;

            /**
             * Creates a new QueryRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns QueryRequest instance
             */
            static create(properties?: mokv.v1.IQueryRequest): mokv.v1.QueryRequest;

            /**
             * Encodes the specified QueryRequest message. Does not implicitly {@link mokv.v1.QueryRequest.verify|verify} messages.
             * @param message QueryRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IQueryRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a QueryRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns QueryRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.QueryRequest;
        }

        /** Properties of a QueryAnswer. */
        interface IQueryAnswer {

            /** QueryAnswer name */
            name?: (string|null);

            /** QueryAnswer type */
            type?: (string|null);

            /** QueryAnswer payload */
            payload?: (Uint8Array|null);
        }

        /** Represents a QueryAnswer. */
        class QueryAnswer {

            /**
             * Constructs a new QueryAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IQueryAnswer);

            /** QueryAnswer name. */
            name: string;

            /** QueryAnswer type. */
            type: string;

            /** QueryAnswer payload. */
            payload: Uint8Array;

            /**
             * Creates a new QueryAnswer instance using the specified properties.
             * @param [properties] Properties to set
             * @returns QueryAnswer instance
             */
            static create(properties?: mokv.v1.IQueryAnswer): mokv.v1.QueryAnswer;

            /**
             * Encodes the specified QueryAnswer message. Does not implicitly {@link mokv.v1.QueryAnswer.verify|verify} messages.
             * @param message QueryAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IQueryAnswer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a QueryAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns QueryAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.QueryAnswer;
        }

        /** Properties of an Invitation. */
        interface IInvitation {

            /** Invitation id */
            id?: (string|null);

            /** Invitation creator */
            creator?: (string|null);

            /** Invitation createdMs */
            createdMs?: (number|null);

            /** Invitation expiresMs */
            expiresMs?: (number|null);

            /** Invitation replaces */
            replaces?: (string|null);

            /** Invitation usedBy */
            usedBy?: (string|null);

            /** Invitation usedMs */
            usedMs?: (number|null);
        }

        /** Represents an Invitation. */
        class Invitation {

            /**
             * Constructs a new Invitation.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IInvitation);

            /** Invitation id. */
            id: string;

            /** Invitation creator. */
            creator: string;

            /** Invitation createdMs. */
            createdMs: number;

            /** Invitation expiresMs. */
            expiresMs: number;

            /** Invitation replaces. */
            replaces: string;

            /** Invitation usedBy. */
            usedBy: string;

            /** Invitation usedMs. */
            usedMs: number;

            /**
             * Creates a new Invitation instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Invitation instance
             */
            static create(properties?: mokv.v1.IInvitation): mokv.v1.Invitation;

            /**
             * Encodes the specified Invitation message. Does not implicitly {@link mokv.v1.Invitation.verify|verify} messages.
             * @param message Invitation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IInvitation, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Invitation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Invitation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Invitation;
        }

        /** Properties of a CreateInvitationRequest. */
        interface ICreateInvitationRequest {

            /** CreateInvitationRequest ttlMs */
            ttlMs?: (number|null);

            /** CreateInvitationRequest addrs */
            addrs?: (string[]|null);

            /** CreateInvitationRequest replaces */
            replaces?: (string|null);
        }

        /** Represents a CreateInvitationRequest. */
        class CreateInvitationRequest {

            /**
             * Constructs a new CreateInvitationRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICreateInvitationRequest);

            /** CreateInvitationRequest ttlMs. */
            ttlMs: number;

            /** CreateInvitationRequest addrs. */
            addrs: string[];

            /** CreateInvitationRequest replaces. */
            replaces: string;

            /**
             * Creates a new CreateInvitationRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CreateInvitationRequest instance
             */
            static create(properties?: mokv.v1.ICreateInvitationRequest): mokv.v1.CreateInvitationRequest;

            /**
             * Encodes the specified CreateInvitationRequest message. Does not implicitly {@link mokv.v1.CreateInvitationRequest.verify|verify} messages.
             * @param message CreateInvitationRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICreateInvitationRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CreateInvitationRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CreateInvitationRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CreateInvitationRequest;
        }

        /** Properties of an InvitationResponse. */
        interface IInvitationResponse {

            /** InvitationResponse invitation */
            invitation?: (mokv.v1.IInvitation|null);

            /** InvitationResponse warnings */
            warnings?: (string[]|null);

            /** InvitationResponse token */
            token?: (string|null);

            /** InvitationResponse addrs */
            addrs?: (string[]|null);

            /** InvitationResponse certDir */
            certDir?: (string|null);

            /** InvitationResponse members */
            members?: (string[]|null);
        }

        /** Represents an InvitationResponse. */
        class InvitationResponse {

            /**
             * Constructs a new InvitationResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IInvitationResponse);

            /** InvitationResponse invitation. */
            invitation?: (mokv.v1.IInvitation|null);

            /** InvitationResponse warnings. */
            warnings: string[];

            /** InvitationResponse token. */
            token: string;

            /** InvitationResponse addrs. */
            addrs: string[];

            /** InvitationResponse certDir. */
            certDir: string;

            /** InvitationResponse members. */
            members: string[];

            /**
             * Creates a new InvitationResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns InvitationResponse instance
             */
            static create(properties?: mokv.v1.IInvitationResponse): mokv.v1.InvitationResponse;

            /**
             * Encodes the specified InvitationResponse message. Does not implicitly {@link mokv.v1.InvitationResponse.verify|verify} messages.
             * @param message InvitationResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IInvitationResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InvitationResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns InvitationResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.InvitationResponse;
        }

        /** Properties of a ListInvitationsRequest. */
        interface IListInvitationsRequest {
        }

        /** Represents a ListInvitationsRequest. */
        class ListInvitationsRequest {

            /**
             * Constructs a new ListInvitationsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListInvitationsRequest);

            /**
             * Creates a new ListInvitationsRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListInvitationsRequest instance
             */
            static create(properties?: mokv.v1.IListInvitationsRequest): mokv.v1.ListInvitationsRequest;

            /**
             * Encodes the specified ListInvitationsRequest message. Does not implicitly {@link mokv.v1.ListInvitationsRequest.verify|verify} messages.
             * @param message ListInvitationsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListInvitationsRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListInvitationsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListInvitationsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListInvitationsRequest;
        }

        /** Properties of a ListInvitationsResponse. */
        interface IListInvitationsResponse {

            /** ListInvitationsResponse invitations */
            invitations?: (mokv.v1.IInvitation[]|null);
        }

        /** Represents a ListInvitationsResponse. */
        class ListInvitationsResponse {

            /**
             * Constructs a new ListInvitationsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IListInvitationsResponse);

            /** ListInvitationsResponse invitations. */
            invitations: mokv.v1.IInvitation[];

            /**
             * Creates a new ListInvitationsResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ListInvitationsResponse instance
             */
            static create(properties?: mokv.v1.IListInvitationsResponse): mokv.v1.ListInvitationsResponse;

            /**
             * Encodes the specified ListInvitationsResponse message. Does not implicitly {@link mokv.v1.ListInvitationsResponse.verify|verify} messages.
             * @param message ListInvitationsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IListInvitationsResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListInvitationsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ListInvitationsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ListInvitationsResponse;
        }

        /** Properties of a RevokeInvitationRequest. */
        interface IRevokeInvitationRequest {

            /** RevokeInvitationRequest id */
            id?: (string|null);
        }

        /** Represents a RevokeInvitationRequest. */
        class RevokeInvitationRequest {

            /**
             * Constructs a new RevokeInvitationRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevokeInvitationRequest);

            /** RevokeInvitationRequest id. */
            id: string;

            /**
             * Creates a new RevokeInvitationRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevokeInvitationRequest instance
             */
            static create(properties?: mokv.v1.IRevokeInvitationRequest): mokv.v1.RevokeInvitationRequest;

            /**
             * Encodes the specified RevokeInvitationRequest message. Does not implicitly {@link mokv.v1.RevokeInvitationRequest.verify|verify} messages.
             * @param message RevokeInvitationRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevokeInvitationRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokeInvitationRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevokeInvitationRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevokeInvitationRequest;
        }

        /** Properties of a RedeemInvitationRequest. */
        interface IRedeemInvitationRequest {

            /** RedeemInvitationRequest name */
            name?: (string|null);

            /** RedeemInvitationRequest rpcAddr */
            rpcAddr?: (string|null);

            /** RedeemInvitationRequest gossipAddr */
            gossipAddr?: (string|null);

            /** RedeemInvitationRequest nonVoter */
            nonVoter?: (boolean|null);

            /** RedeemInvitationRequest clusterVersion */
            clusterVersion?: (number|null);

            /** RedeemInvitationRequest timeMs */
            timeMs?: (number|null);

            /** RedeemInvitationRequest attempt */
            attempt?: (string|null);
        }

        /** Represents a RedeemInvitationRequest. */
        class RedeemInvitationRequest {

            /**
             * Constructs a new RedeemInvitationRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRedeemInvitationRequest);

            /** RedeemInvitationRequest name. */
            name: string;

            /** RedeemInvitationRequest rpcAddr. */
            rpcAddr: string;

            /** RedeemInvitationRequest gossipAddr. */
            gossipAddr: string;

            /** RedeemInvitationRequest nonVoter. */
            nonVoter: boolean;

            /** RedeemInvitationRequest clusterVersion. */
            clusterVersion: number;

            /** RedeemInvitationRequest timeMs. */
            timeMs: number;

            /** RedeemInvitationRequest attempt. */
            attempt: string;

            /**
             * Creates a new RedeemInvitationRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RedeemInvitationRequest instance
             */
            static create(properties?: mokv.v1.IRedeemInvitationRequest): mokv.v1.RedeemInvitationRequest;

            /**
             * Encodes the specified RedeemInvitationRequest message. Does not implicitly {@link mokv.v1.RedeemInvitationRequest.verify|verify} messages.
             * @param message RedeemInvitationRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRedeemInvitationRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RedeemInvitationRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RedeemInvitationRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RedeemInvitationRequest;
        }

        /** Properties of a RedeemInvitationResponse. */
        interface IRedeemInvitationResponse {

            /** RedeemInvitationResponse ca */
            ca?: (Uint8Array|null);

            /** RedeemInvitationResponse caKey */
            caKey?: (Uint8Array|null);

            /** RedeemInvitationResponse policy */
            policy?: (Uint8Array|null);

            /** RedeemInvitationResponse model */
            model?: (Uint8Array|null);

            /** RedeemInvitationResponse gossipKeys */
            gossipKeys?: (Uint8Array|null);

            /** RedeemInvitationResponse crl */
            crl?: (Uint8Array|null);

            /** RedeemInvitationResponse seeds */
            seeds?: (string[]|null);

            /** RedeemInvitationResponse settings */
            settings?: ({ [k: string]: string }|null);

            /** RedeemInvitationResponse isMember */
            isMember?: (boolean|null);

            /** RedeemInvitationResponse auditReads */
            auditReads?: (string[]|null);

            /** RedeemInvitationResponse auditWrites */
            auditWrites?: (string[]|null);

            /** RedeemInvitationResponse rotationFiles */
            rotationFiles?: ({ [k: string]: Uint8Array }|null);

            /** RedeemInvitationResponse installed */
            installed?: (Uint8Array|null);
        }

        /** Represents a RedeemInvitationResponse. */
        class RedeemInvitationResponse {

            /**
             * Constructs a new RedeemInvitationResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRedeemInvitationResponse);

            /** RedeemInvitationResponse ca. */
            ca: Uint8Array;

            /** RedeemInvitationResponse caKey. */
            caKey: Uint8Array;

            /** RedeemInvitationResponse policy. */
            policy: Uint8Array;

            /** RedeemInvitationResponse model. */
            model: Uint8Array;

            /** RedeemInvitationResponse gossipKeys. */
            gossipKeys: Uint8Array;

            /** RedeemInvitationResponse crl. */
            crl: Uint8Array;

            /** RedeemInvitationResponse seeds. */
            seeds: string[];

            /** RedeemInvitationResponse settings. */
            settings: { [k: string]: string };

            /** RedeemInvitationResponse isMember. */
            isMember: boolean;

            /** RedeemInvitationResponse auditReads. */
            auditReads: string[];

            /** RedeemInvitationResponse auditWrites. */
            auditWrites: string[];

            /** RedeemInvitationResponse rotationFiles. */
            rotationFiles: { [k: string]: Uint8Array };

            /** RedeemInvitationResponse installed. */
            installed: Uint8Array;

            /**
             * Creates a new RedeemInvitationResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RedeemInvitationResponse instance
             */
            static create(properties?: mokv.v1.IRedeemInvitationResponse): mokv.v1.RedeemInvitationResponse;

            /**
             * Encodes the specified RedeemInvitationResponse message. Does not implicitly {@link mokv.v1.RedeemInvitationResponse.verify|verify} messages.
             * @param message RedeemInvitationResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRedeemInvitationResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RedeemInvitationResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RedeemInvitationResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RedeemInvitationResponse;
        }

        /** Properties of an InvitationToken. */
        interface IInvitationToken {

            /** InvitationToken ca */
            ca?: (Uint8Array|null);

            /** InvitationToken certificate */
            certificate?: (Uint8Array|null);

            /** InvitationToken key */
            key?: (Uint8Array|null);

            /** InvitationToken clusterId */
            clusterId?: (string|null);

            /** InvitationToken addrs */
            addrs?: (string[]|null);

            /** InvitationToken replaces */
            replaces?: (string|null);
        }

        /** Represents an InvitationToken. */
        class InvitationToken {

            /**
             * Constructs a new InvitationToken.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IInvitationToken);

            /** InvitationToken ca. */
            ca: Uint8Array;

            /** InvitationToken certificate. */
            certificate: Uint8Array;

            /** InvitationToken key. */
            key: Uint8Array;

            /** InvitationToken clusterId. */
            clusterId: string;

            /** InvitationToken addrs. */
            addrs: string[];

            /** InvitationToken replaces. */
            replaces: string;

            /**
             * Creates a new InvitationToken instance using the specified properties.
             * @param [properties] Properties to set
             * @returns InvitationToken instance
             */
            static create(properties?: mokv.v1.IInvitationToken): mokv.v1.InvitationToken;

            /**
             * Encodes the specified InvitationToken message. Does not implicitly {@link mokv.v1.InvitationToken.verify|verify} messages.
             * @param message InvitationToken message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IInvitationToken, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an InvitationToken message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns InvitationToken
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.InvitationToken;
        }

        /** Properties of a Round. */
        interface IRound {

            /** Round timeMs */
            timeMs?: (number|null);

            /** Round commands */
            commands?: (mokv.v1.ICommand[]|null);

            /** Round elapsedMs */
            elapsedMs?: (number|null);

            /** Round aheadMs */
            aheadMs?: (number|null);
        }

        /** Represents a Round. */
        class Round {

            /**
             * Constructs a new Round.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRound);

            /** Round timeMs. */
            timeMs: number;

            /** Round commands. */
            commands: mokv.v1.ICommand[];

            /** Round elapsedMs. */
            elapsedMs: number;

            /** Round aheadMs. */
            aheadMs: number;

            /**
             * Creates a new Round instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Round instance
             */
            static create(properties?: mokv.v1.IRound): mokv.v1.Round;

            /**
             * Encodes the specified Round message. Does not implicitly {@link mokv.v1.Round.verify|verify} messages.
             * @param message Round message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRound, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Round message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Round
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Round;
        }

        /** Properties of a Command. */
        interface ICommand {

            /** Command set */
            set?: (mokv.v1.ISetCommand|null);

            /** Command delete */
            "delete"?: (mokv.v1.IDeleteCommand|null);

            /** Command deleteRange */
            deleteRange?: (mokv.v1.IDeleteRangeCommand|null);

            /** Command touch */
            touch?: (mokv.v1.ITouchCommand|null);

            /** Command txn */
            txn?: (mokv.v1.ITxnCommand|null);

            /** Command grantLease */
            grantLease?: (mokv.v1.IGrantLeaseCommand|null);

            /** Command keepLease */
            keepLease?: (mokv.v1.IKeepLeaseCommand|null);

            /** Command revokeLease */
            revokeLease?: (mokv.v1.IRevokeLeaseCommand|null);

            /** Command expire */
            expire?: (mokv.v1.IExpireCommand|null);

            /** Command stageRestore */
            stageRestore?: (mokv.v1.IStageRestoreCommand|null);

            /** Command finishRestore */
            finishRestore?: (mokv.v1.IFinishRestoreCommand|null);

            /** Command compact */
            compact?: (number|null);

            /** Command firstRevision */
            firstRevision?: (boolean|null);

            /** Command setLimits */
            setLimits?: (mokv.v1.IStateLimits|null);

            /** Command setRetention */
            setRetention?: (mokv.v1.IKeptRule|null);

            /** Command purge */
            purge?: (mokv.v1.ITxnRange|null);

            /** Command setSubject */
            setSubject?: (mokv.v1.ISetSubjectCommand|null);

            /** Command refuse */
            refuse?: (boolean|null);

            /** Command request */
            request?: (mokv.v1.IRequestKey|null);

            /** Command user */
            user?: (Uint8Array|null);

            /** Command note */
            note?: (Uint8Array|null);

            /** Command changeset */
            changeset?: (Uint8Array|null);

            /** Command kind */
            kind?: ("set"|"delete"|"deleteRange"|"touch"|"txn"|"grantLease"|"keepLease"|"revokeLease"|"expire"|"stageRestore"|"finishRestore"|"compact"|"firstRevision"|"setLimits"|"setRetention"|"purge"|"setSubject"|"refuse");
        }

        /** Represents a Command. */
        class Command {

            /**
             * Constructs a new Command.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICommand);

            /** Command set. */
            set?: (mokv.v1.ISetCommand|null);

            /** Command delete. */
            delete?: (mokv.v1.IDeleteCommand|null);

            /** Command deleteRange. */
            deleteRange?: (mokv.v1.IDeleteRangeCommand|null);

            /** Command touch. */
            touch?: (mokv.v1.ITouchCommand|null);

            /** Command txn. */
            txn?: (mokv.v1.ITxnCommand|null);

            /** Command grantLease. */
            grantLease?: (mokv.v1.IGrantLeaseCommand|null);

            /** Command keepLease. */
            keepLease?: (mokv.v1.IKeepLeaseCommand|null);

            /** Command revokeLease. */
            revokeLease?: (mokv.v1.IRevokeLeaseCommand|null);

            /** Command expire. */
            expire?: (mokv.v1.IExpireCommand|null);

            /** Command stageRestore. */
            stageRestore?: (mokv.v1.IStageRestoreCommand|null);

            /** Command finishRestore. */
            finishRestore?: (mokv.v1.IFinishRestoreCommand|null);

            /** Command compact. */
            compact?: (number|null);

            /** Command firstRevision. */
            firstRevision?: (boolean|null);

            /** Command setLimits. */
            setLimits?: (mokv.v1.IStateLimits|null);

            /** Command setRetention. */
            setRetention?: (mokv.v1.IKeptRule|null);

            /** Command purge. */
            purge?: (mokv.v1.ITxnRange|null);

            /** Command setSubject. */
            setSubject?: (mokv.v1.ISetSubjectCommand|null);

            /** Command refuse. */
            refuse?: (boolean|null);

            /** Command request. */
            request?: (mokv.v1.IRequestKey|null);

            /** Command user. */
            user: Uint8Array;

            /** Command note. */
            note: Uint8Array;

            /** Command changeset. */
            changeset: Uint8Array;

            /** Command kind. */
            kind?: ("set"|"delete"|"deleteRange"|"touch"|"txn"|"grantLease"|"keepLease"|"revokeLease"|"expire"|"stageRestore"|"finishRestore"|"compact"|"firstRevision"|"setLimits"|"setRetention"|"purge"|"setSubject"|"refuse");

            /**
             * Creates a new Command instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Command instance
             */
            static create(properties?: mokv.v1.ICommand): mokv.v1.Command;

            /**
             * Encodes the specified Command message. Does not implicitly {@link mokv.v1.Command.verify|verify} messages.
             * @param message Command message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Command message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Command
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Command;
        }

        /** Properties of a StateLimits. */
        interface IStateLimits {

            /** StateLimits historyBytes */
            historyBytes?: (number|null);

            /** StateLimits sessionsBytes */
            sessionsBytes?: (number|null);

            /** StateLimits ceiling */
            ceiling?: (mokv.v1.IStoreCeiling|null);
        }

        /** Represents a StateLimits. */
        class StateLimits {

            /**
             * Constructs a new StateLimits.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStateLimits);

            /** StateLimits historyBytes. */
            historyBytes: number;

            /** StateLimits sessionsBytes. */
            sessionsBytes: number;

            /** StateLimits ceiling. */
            ceiling?: (mokv.v1.IStoreCeiling|null);

            /**
             * Creates a new StateLimits instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StateLimits instance
             */
            static create(properties?: mokv.v1.IStateLimits): mokv.v1.StateLimits;

            /**
             * Encodes the specified StateLimits message. Does not implicitly {@link mokv.v1.StateLimits.verify|verify} messages.
             * @param message StateLimits message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStateLimits, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StateLimits message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StateLimits
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StateLimits;
        }

        /** Properties of a StoreCeiling. */
        interface IStoreCeiling {

            /** StoreCeiling bytes */
            bytes?: (number|null);

            /** StoreCeiling heapBytes */
            heapBytes?: (number|null);

            /** StoreCeiling storeBytes */
            storeBytes?: (number|null);
        }

        /** Represents a StoreCeiling. */
        class StoreCeiling {

            /**
             * Constructs a new StoreCeiling.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStoreCeiling);

            /** StoreCeiling bytes. */
            bytes: number;

            /** StoreCeiling heapBytes. */
            heapBytes: number;

            /** StoreCeiling storeBytes. */
            storeBytes: number;

            /**
             * Creates a new StoreCeiling instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StoreCeiling instance
             */
            static create(properties?: mokv.v1.IStoreCeiling): mokv.v1.StoreCeiling;

            /**
             * Encodes the specified StoreCeiling message. Does not implicitly {@link mokv.v1.StoreCeiling.verify|verify} messages.
             * @param message StoreCeiling message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStoreCeiling, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoreCeiling message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StoreCeiling
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoreCeiling;
        }

        /** Properties of a RequestKey. */
        interface IRequestKey {

            /** RequestKey client */
            client?: (Uint8Array|null);

            /** RequestKey sequence */
            sequence?: (number|null);

            /** RequestKey firstOpen */
            firstOpen?: (number|null);

            /** RequestKey commandHash */
            commandHash?: (number|null);
        }

        /** Represents a RequestKey. */
        class RequestKey {

            /**
             * Constructs a new RequestKey.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRequestKey);

            /** RequestKey client. */
            client: Uint8Array;

            /** RequestKey sequence. */
            sequence: number;

            /** RequestKey firstOpen. */
            firstOpen: number;

            /** RequestKey commandHash. */
            commandHash: number;

            /**
             * Creates a new RequestKey instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RequestKey instance
             */
            static create(properties?: mokv.v1.IRequestKey): mokv.v1.RequestKey;

            /**
             * Encodes the specified RequestKey message. Does not implicitly {@link mokv.v1.RequestKey.verify|verify} messages.
             * @param message RequestKey message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRequestKey, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RequestKey message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RequestKey
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RequestKey;
        }

        /** Properties of a WriteCondition. */
        interface IWriteCondition {

            /** WriteCondition absent */
            absent?: (boolean|null);

            /** WriteCondition revision */
            revision?: (number|null);

            /** WriteCondition value */
            value?: (Uint8Array|null);

            /** WriteCondition exists */
            exists?: (boolean|null);

            /** WriteCondition empty */
            empty?: (boolean|null);

            /** WriteCondition kind */
            kind?: ("absent"|"revision"|"value"|"exists"|"empty");
        }

        /** Represents a WriteCondition. */
        class WriteCondition {

            /**
             * Constructs a new WriteCondition.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IWriteCondition);

            /** WriteCondition absent. */
            absent?: (boolean|null);

            /** WriteCondition revision. */
            revision?: (number|null);

            /** WriteCondition value. */
            value?: (Uint8Array|null);

            /** WriteCondition exists. */
            exists?: (boolean|null);

            /** WriteCondition empty. */
            empty?: (boolean|null);

            /** WriteCondition kind. */
            kind?: ("absent"|"revision"|"value"|"exists"|"empty");

            /**
             * Creates a new WriteCondition instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WriteCondition instance
             */
            static create(properties?: mokv.v1.IWriteCondition): mokv.v1.WriteCondition;

            /**
             * Encodes the specified WriteCondition message. Does not implicitly {@link mokv.v1.WriteCondition.verify|verify} messages.
             * @param message WriteCondition message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IWriteCondition, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteCondition message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns WriteCondition
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.WriteCondition;
        }

        /** Properties of a SetCommand. */
        interface ISetCommand {

            /** SetCommand key */
            key?: (Uint8Array|null);

            /** SetCommand value */
            value?: (Uint8Array|null);

            /** SetCommand condition */
            condition?: (mokv.v1.IWriteCondition|null);

            /** SetCommand ttlMs */
            ttlMs?: (number|null);

            /** SetCommand keepTtl */
            keepTtl?: (boolean|null);

            /** SetCommand leaseId */
            leaseId?: (number|null);

            /** SetCommand returnPrevious */
            returnPrevious?: (boolean|null);

            /** SetCommand leaseAlias */
            leaseAlias?: (string|null);

            /** SetCommand keepValue */
            keepValue?: (boolean|null);

            /** SetCommand mustExist */
            mustExist?: (boolean|null);

            /** SetCommand increment */
            increment?: (string|null);

            /** SetCommand valueType */
            valueType?: (number|null);
        }

        /** Represents a SetCommand. */
        class SetCommand {

            /**
             * Constructs a new SetCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetCommand);

            /** SetCommand key. */
            key: Uint8Array;

            /** SetCommand value. */
            value: Uint8Array;

            /** SetCommand condition. */
            condition?: (mokv.v1.IWriteCondition|null);

            /** SetCommand ttlMs. */
            ttlMs: number;

            /** SetCommand keepTtl. */
            keepTtl: boolean;

            /** SetCommand leaseId. */
            leaseId: number;

            /** SetCommand returnPrevious. */
            returnPrevious: boolean;

            /** SetCommand leaseAlias. */
            leaseAlias: string;

            /** SetCommand keepValue. */
            keepValue: boolean;

            /** SetCommand mustExist. */
            mustExist: boolean;

            /** SetCommand increment. */
            increment: string;

            /** SetCommand valueType. */
            valueType: number;

            /**
             * Creates a new SetCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetCommand instance
             */
            static create(properties?: mokv.v1.ISetCommand): mokv.v1.SetCommand;

            /**
             * Encodes the specified SetCommand message. Does not implicitly {@link mokv.v1.SetCommand.verify|verify} messages.
             * @param message SetCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetCommand;
        }

        /** Properties of a DeleteCommand. */
        interface IDeleteCommand {

            /** DeleteCommand key */
            key?: (Uint8Array|null);

            /** DeleteCommand condition */
            condition?: (mokv.v1.IWriteCondition|null);

            /** DeleteCommand returnPrevious */
            returnPrevious?: (boolean|null);
        }

        /** Represents a DeleteCommand. */
        class DeleteCommand {

            /**
             * Constructs a new DeleteCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDeleteCommand);

            /** DeleteCommand key. */
            key: Uint8Array;

            /** DeleteCommand condition. */
            condition?: (mokv.v1.IWriteCondition|null);

            /** DeleteCommand returnPrevious. */
            returnPrevious: boolean;

            /**
             * Creates a new DeleteCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DeleteCommand instance
             */
            static create(properties?: mokv.v1.IDeleteCommand): mokv.v1.DeleteCommand;

            /**
             * Encodes the specified DeleteCommand message. Does not implicitly {@link mokv.v1.DeleteCommand.verify|verify} messages.
             * @param message DeleteCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDeleteCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DeleteCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DeleteCommand;
        }

        /** Properties of a DeleteRangeCommand. */
        interface IDeleteRangeCommand {

            /** DeleteRangeCommand start */
            start?: (Uint8Array|null);

            /** DeleteRangeCommand end */
            end?: (Uint8Array|null);

            /** DeleteRangeCommand returnPrevious */
            returnPrevious?: (boolean|null);
        }

        /** Represents a DeleteRangeCommand. */
        class DeleteRangeCommand {

            /**
             * Constructs a new DeleteRangeCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IDeleteRangeCommand);

            /** DeleteRangeCommand start. */
            start: Uint8Array;

            /** DeleteRangeCommand end. */
            end?: (Uint8Array|null);

            /** DeleteRangeCommand returnPrevious. */
            returnPrevious: boolean;

            /**
             * Creates a new DeleteRangeCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns DeleteRangeCommand instance
             */
            static create(properties?: mokv.v1.IDeleteRangeCommand): mokv.v1.DeleteRangeCommand;

            /**
             * Encodes the specified DeleteRangeCommand message. Does not implicitly {@link mokv.v1.DeleteRangeCommand.verify|verify} messages.
             * @param message DeleteRangeCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IDeleteRangeCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteRangeCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns DeleteRangeCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.DeleteRangeCommand;
        }

        /** Properties of a TouchCommand. */
        interface ITouchCommand {

            /** TouchCommand key */
            key?: (Uint8Array|null);

            /** TouchCommand condition */
            condition?: (mokv.v1.IWriteCondition|null);

            /** TouchCommand ttlMs */
            ttlMs?: (number|null);
        }

        /** Represents a TouchCommand. */
        class TouchCommand {

            /**
             * Constructs a new TouchCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITouchCommand);

            /** TouchCommand key. */
            key: Uint8Array;

            /** TouchCommand condition. */
            condition?: (mokv.v1.IWriteCondition|null);

            /** TouchCommand ttlMs. */
            ttlMs: number;

            /**
             * Creates a new TouchCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TouchCommand instance
             */
            static create(properties?: mokv.v1.ITouchCommand): mokv.v1.TouchCommand;

            /**
             * Encodes the specified TouchCommand message. Does not implicitly {@link mokv.v1.TouchCommand.verify|verify} messages.
             * @param message TouchCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITouchCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TouchCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TouchCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TouchCommand;
        }

        /** Properties of a TxnCommand. */
        interface ITxnCommand {

            /** TxnCommand compares */
            compares?: (mokv.v1.ITxnCompare[]|null);

            /** TxnCommand success */
            success?: (mokv.v1.ITxnOperation[]|null);

            /** TxnCommand failure */
            failure?: (mokv.v1.ITxnOperation[]|null);
        }

        /** Represents a TxnCommand. */
        class TxnCommand {

            /**
             * Constructs a new TxnCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITxnCommand);

            /** TxnCommand compares. */
            compares: mokv.v1.ITxnCompare[];

            /** TxnCommand success. */
            success: mokv.v1.ITxnOperation[];

            /** TxnCommand failure. */
            failure: mokv.v1.ITxnOperation[];

            /**
             * Creates a new TxnCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TxnCommand instance
             */
            static create(properties?: mokv.v1.ITxnCommand): mokv.v1.TxnCommand;

            /**
             * Encodes the specified TxnCommand message. Does not implicitly {@link mokv.v1.TxnCommand.verify|verify} messages.
             * @param message TxnCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITxnCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TxnCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TxnCommand;
        }

        /** Properties of a TxnCompare. */
        interface ITxnCompare {

            /** TxnCompare key */
            key?: (Uint8Array|null);

            /** TxnCompare relation */
            relation?: (number|null);

            /** TxnCompare modRevision */
            modRevision?: (number|null);

            /** TxnCompare createRevision */
            createRevision?: (number|null);

            /** TxnCompare version */
            version?: (number|null);

            /** TxnCompare value */
            value?: (Uint8Array|null);

            /** TxnCompare lease */
            lease?: (string|null);

            /** TxnCompare end */
            end?: (Uint8Array|null);

            /** TxnCompare target */
            target?: ("modRevision"|"createRevision"|"version"|"value"|"lease");
        }

        /** Represents a TxnCompare. */
        class TxnCompare {

            /**
             * Constructs a new TxnCompare.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITxnCompare);

            /** TxnCompare key. */
            key: Uint8Array;

            /** TxnCompare relation. */
            relation: number;

            /** TxnCompare modRevision. */
            modRevision?: (number|null);

            /** TxnCompare createRevision. */
            createRevision?: (number|null);

            /** TxnCompare version. */
            version?: (number|null);

            /** TxnCompare value. */
            value?: (Uint8Array|null);

            /** TxnCompare lease. */
            lease?: (string|null);

            /** TxnCompare end. */
            end?: (Uint8Array|null);

            /** TxnCompare target. */
            target?: ("modRevision"|"createRevision"|"version"|"value"|"lease");

            /**
             * Creates a new TxnCompare instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TxnCompare instance
             */
            static create(properties?: mokv.v1.ITxnCompare): mokv.v1.TxnCompare;

            /**
             * Encodes the specified TxnCompare message. Does not implicitly {@link mokv.v1.TxnCompare.verify|verify} messages.
             * @param message TxnCompare message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITxnCompare, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnCompare message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TxnCompare
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TxnCompare;
        }

        /** Properties of a TxnOperation. */
        interface ITxnOperation {

            /** TxnOperation get */
            get?: (Uint8Array|null);

            /** TxnOperation set */
            set?: (mokv.v1.ISetCommand|null);

            /** TxnOperation delete */
            "delete"?: (mokv.v1.IDeleteCommand|null);

            /** TxnOperation deleteRange */
            deleteRange?: (mokv.v1.IDeleteRangeCommand|null);

            /** TxnOperation touch */
            touch?: (mokv.v1.ITouchCommand|null);

            /** TxnOperation range */
            range?: (mokv.v1.ITxnRange|null);

            /** TxnOperation txn */
            txn?: (mokv.v1.ITxnCommand|null);

            /** TxnOperation kind */
            kind?: ("get"|"set"|"delete"|"deleteRange"|"touch"|"range"|"txn");
        }

        /** Represents a TxnOperation. */
        class TxnOperation {

            /**
             * Constructs a new TxnOperation.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITxnOperation);

            /** TxnOperation get. */
            get?: (Uint8Array|null);

            /** TxnOperation set. */
            set?: (mokv.v1.ISetCommand|null);

            /** TxnOperation delete. */
            delete?: (mokv.v1.IDeleteCommand|null);

            /** TxnOperation deleteRange. */
            deleteRange?: (mokv.v1.IDeleteRangeCommand|null);

            /** TxnOperation touch. */
            touch?: (mokv.v1.ITouchCommand|null);

            /** TxnOperation range. */
            range?: (mokv.v1.ITxnRange|null);

            /** TxnOperation txn. */
            txn?: (mokv.v1.ITxnCommand|null);

            /** TxnOperation kind. */
            kind?: ("get"|"set"|"delete"|"deleteRange"|"touch"|"range"|"txn");

            /**
             * Creates a new TxnOperation instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TxnOperation instance
             */
            static create(properties?: mokv.v1.ITxnOperation): mokv.v1.TxnOperation;

            /**
             * Encodes the specified TxnOperation message. Does not implicitly {@link mokv.v1.TxnOperation.verify|verify} messages.
             * @param message TxnOperation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITxnOperation, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnOperation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TxnOperation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TxnOperation;
        }

        /** Properties of a TxnRange. */
        interface ITxnRange {

            /** TxnRange start */
            start?: (Uint8Array|null);

            /** TxnRange end */
            end?: (Uint8Array|null);

            /** TxnRange revision */
            revision?: (number|null);
        }

        /** Represents a TxnRange. */
        class TxnRange {

            /**
             * Constructs a new TxnRange.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ITxnRange);

            /** TxnRange start. */
            start: Uint8Array;

            /** TxnRange end. */
            end?: (Uint8Array|null);

            /** TxnRange revision. */
            revision: number;

            /**
             * Creates a new TxnRange instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TxnRange instance
             */
            static create(properties?: mokv.v1.ITxnRange): mokv.v1.TxnRange;

            /**
             * Encodes the specified TxnRange message. Does not implicitly {@link mokv.v1.TxnRange.verify|verify} messages.
             * @param message TxnRange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ITxnRange, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TxnRange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns TxnRange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.TxnRange;
        }

        /** Properties of a GrantLeaseCommand. */
        interface IGrantLeaseCommand {

            /** GrantLeaseCommand ttlMs */
            ttlMs?: (number|null);

            /** GrantLeaseCommand owner */
            owner?: (Uint8Array|null);

            /** GrantLeaseCommand leaseId */
            leaseId?: (number|null);

            /** GrantLeaseCommand leaseAlias */
            leaseAlias?: (string|null);
        }

        /** Represents a GrantLeaseCommand. */
        class GrantLeaseCommand {

            /**
             * Constructs a new GrantLeaseCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IGrantLeaseCommand);

            /** GrantLeaseCommand ttlMs. */
            ttlMs: number;

            /** GrantLeaseCommand owner. */
            owner: Uint8Array;

            /** GrantLeaseCommand leaseId. */
            leaseId: number;

            /** GrantLeaseCommand leaseAlias. */
            leaseAlias: string;

            /**
             * Creates a new GrantLeaseCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GrantLeaseCommand instance
             */
            static create(properties?: mokv.v1.IGrantLeaseCommand): mokv.v1.GrantLeaseCommand;

            /**
             * Encodes the specified GrantLeaseCommand message. Does not implicitly {@link mokv.v1.GrantLeaseCommand.verify|verify} messages.
             * @param message GrantLeaseCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IGrantLeaseCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GrantLeaseCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns GrantLeaseCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.GrantLeaseCommand;
        }

        /** Properties of a KeepLeaseCommand. */
        interface IKeepLeaseCommand {

            /** KeepLeaseCommand leaseId */
            leaseId?: (number|null);
        }

        /** Represents a KeepLeaseCommand. */
        class KeepLeaseCommand {

            /**
             * Constructs a new KeepLeaseCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeepLeaseCommand);

            /** KeepLeaseCommand leaseId. */
            leaseId: number;

            /**
             * Creates a new KeepLeaseCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeepLeaseCommand instance
             */
            static create(properties?: mokv.v1.IKeepLeaseCommand): mokv.v1.KeepLeaseCommand;

            /**
             * Encodes the specified KeepLeaseCommand message. Does not implicitly {@link mokv.v1.KeepLeaseCommand.verify|verify} messages.
             * @param message KeepLeaseCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeepLeaseCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeepLeaseCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeepLeaseCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeepLeaseCommand;
        }

        /** Properties of a RevokeLeaseCommand. */
        interface IRevokeLeaseCommand {

            /** RevokeLeaseCommand leaseId */
            leaseId?: (number|null);
        }

        /** Represents a RevokeLeaseCommand. */
        class RevokeLeaseCommand {

            /**
             * Constructs a new RevokeLeaseCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRevokeLeaseCommand);

            /** RevokeLeaseCommand leaseId. */
            leaseId: number;

            /**
             * Creates a new RevokeLeaseCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RevokeLeaseCommand instance
             */
            static create(properties?: mokv.v1.IRevokeLeaseCommand): mokv.v1.RevokeLeaseCommand;

            /**
             * Encodes the specified RevokeLeaseCommand message. Does not implicitly {@link mokv.v1.RevokeLeaseCommand.verify|verify} messages.
             * @param message RevokeLeaseCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRevokeLeaseCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokeLeaseCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RevokeLeaseCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RevokeLeaseCommand;
        }

        /** Properties of an ExpireCommand. */
        interface IExpireCommand {

            /** ExpireCommand keysMax */
            keysMax?: (number|null);
        }

        /** Represents an ExpireCommand. */
        class ExpireCommand {

            /**
             * Constructs a new ExpireCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IExpireCommand);

            /** ExpireCommand keysMax. */
            keysMax: number;

            /**
             * Creates a new ExpireCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ExpireCommand instance
             */
            static create(properties?: mokv.v1.IExpireCommand): mokv.v1.ExpireCommand;

            /**
             * Encodes the specified ExpireCommand message. Does not implicitly {@link mokv.v1.ExpireCommand.verify|verify} messages.
             * @param message ExpireCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IExpireCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExpireCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ExpireCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ExpireCommand;
        }

        /** Properties of a StageRestoreCommand. */
        interface IStageRestoreCommand {

            /** StageRestoreCommand restoreId */
            restoreId?: (Uint8Array|null);

            /** StageRestoreCommand keys */
            keys?: (mokv.v1.IStagedKey[]|null);

            /** StageRestoreCommand leases */
            leases?: (mokv.v1.IStagedLease[]|null);

            /** StageRestoreCommand kept */
            kept?: (Uint8Array[]|null);

            /** StageRestoreCommand records */
            records?: (Uint8Array|null);
        }

        /** Represents a StageRestoreCommand. */
        class StageRestoreCommand {

            /**
             * Constructs a new StageRestoreCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStageRestoreCommand);

            /** StageRestoreCommand restoreId. */
            restoreId: Uint8Array;

            /** StageRestoreCommand keys. */
            keys: mokv.v1.IStagedKey[];

            /** StageRestoreCommand leases. */
            leases: mokv.v1.IStagedLease[];

            /** StageRestoreCommand kept. */
            kept: Uint8Array[];

            /** StageRestoreCommand records. */
            records: Uint8Array;

            /**
             * Creates a new StageRestoreCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StageRestoreCommand instance
             */
            static create(properties?: mokv.v1.IStageRestoreCommand): mokv.v1.StageRestoreCommand;

            /**
             * Encodes the specified StageRestoreCommand message. Does not implicitly {@link mokv.v1.StageRestoreCommand.verify|verify} messages.
             * @param message StageRestoreCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStageRestoreCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StageRestoreCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StageRestoreCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StageRestoreCommand;
        }

        /** Properties of a StagedKey. */
        interface IStagedKey {

            /** StagedKey key */
            key?: (Uint8Array|null);

            /** StagedKey value */
            value?: (Uint8Array|null);

            /** StagedKey expiresAtMs */
            expiresAtMs?: (number|null);

            /** StagedKey stamp */
            stamp?: (Uint8Array|null);

            /** StagedKey createRevision */
            createRevision?: (number|null);

            /** StagedKey version */
            version?: (number|null);

            /** StagedKey leaseId */
            leaseId?: (number|null);

            /** StagedKey leaseAlias */
            leaseAlias?: (string|null);
        }

        /** Represents a StagedKey. */
        class StagedKey {

            /**
             * Constructs a new StagedKey.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStagedKey);

            /** StagedKey key. */
            key: Uint8Array;

            /** StagedKey value. */
            value: Uint8Array;

            /** StagedKey expiresAtMs. */
            expiresAtMs: number;

            /** StagedKey stamp. */
            stamp: Uint8Array;

            /** StagedKey createRevision. */
            createRevision: number;

            /** StagedKey version. */
            version: number;

            /** StagedKey leaseId. */
            leaseId: number;

            /** StagedKey leaseAlias. */
            leaseAlias: string;

            /**
             * Creates a new StagedKey instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StagedKey instance
             */
            static create(properties?: mokv.v1.IStagedKey): mokv.v1.StagedKey;

            /**
             * Encodes the specified StagedKey message. Does not implicitly {@link mokv.v1.StagedKey.verify|verify} messages.
             * @param message StagedKey message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStagedKey, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StagedKey message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StagedKey
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StagedKey;
        }

        /** Properties of a StagedLease. */
        interface IStagedLease {

            /** StagedLease id */
            id?: (number|null);

            /** StagedLease alias */
            alias?: (string|null);

            /** StagedLease ttlMs */
            ttlMs?: (number|null);

            /** StagedLease leftMs */
            leftMs?: (number|null);
        }

        /** Represents a StagedLease. */
        class StagedLease {

            /**
             * Constructs a new StagedLease.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStagedLease);

            /** StagedLease id. */
            id: number;

            /** StagedLease alias. */
            alias: string;

            /** StagedLease ttlMs. */
            ttlMs: number;

            /** StagedLease leftMs. */
            leftMs: number;

            /**
             * Creates a new StagedLease instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StagedLease instance
             */
            static create(properties?: mokv.v1.IStagedLease): mokv.v1.StagedLease;

            /**
             * Encodes the specified StagedLease message. Does not implicitly {@link mokv.v1.StagedLease.verify|verify} messages.
             * @param message StagedLease message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStagedLease, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StagedLease message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StagedLease
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StagedLease;
        }

        /** Properties of a FinishRestoreCommand. */
        interface IFinishRestoreCommand {

            /** FinishRestoreCommand restoreId */
            restoreId?: (Uint8Array|null);

            /** FinishRestoreCommand keys */
            keys?: (number|null);

            /** FinishRestoreCommand revision */
            revision?: (number|null);

            /** FinishRestoreCommand leases */
            leases?: (number|null);

            /** FinishRestoreCommand lastLeaseId */
            lastLeaseId?: (number|null);

            /** FinishRestoreCommand kept */
            kept?: (number|null);

            /** FinishRestoreCommand subjects */
            subjects?: (mokv.v1.IStoredSubjects|null);

            /** FinishRestoreCommand trust */
            trust?: (mokv.v1.IStoredTrust|null);
        }

        /** Represents a FinishRestoreCommand. */
        class FinishRestoreCommand {

            /**
             * Constructs a new FinishRestoreCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IFinishRestoreCommand);

            /** FinishRestoreCommand restoreId. */
            restoreId: Uint8Array;

            /** FinishRestoreCommand keys. */
            keys: number;

            /** FinishRestoreCommand revision. */
            revision: number;

            /** FinishRestoreCommand leases. */
            leases: number;

            /** FinishRestoreCommand lastLeaseId. */
            lastLeaseId: number;

            /** FinishRestoreCommand kept. */
            kept: number;

            /** FinishRestoreCommand subjects. */
            subjects?: (mokv.v1.IStoredSubjects|null);

            /** FinishRestoreCommand trust. */
            trust?: (mokv.v1.IStoredTrust|null);

            /**
             * Creates a new FinishRestoreCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FinishRestoreCommand instance
             */
            static create(properties?: mokv.v1.IFinishRestoreCommand): mokv.v1.FinishRestoreCommand;

            /**
             * Encodes the specified FinishRestoreCommand message. Does not implicitly {@link mokv.v1.FinishRestoreCommand.verify|verify} messages.
             * @param message FinishRestoreCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IFinishRestoreCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FinishRestoreCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FinishRestoreCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.FinishRestoreCommand;
        }

        /** Properties of a SetSubjectCommand. */
        interface ISetSubjectCommand {

            /** SetSubjectCommand version */
            version?: (number|null);

            /** SetSubjectCommand name */
            name?: (string|null);

            /** SetSubjectCommand subject */
            subject?: (mokv.v1.IStoredSubject|null);

            /** SetSubjectCommand loginKey */
            loginKey?: (string|null);

            /** SetSubjectCommand trust */
            trust?: (mokv.v1.IStoredTrust|null);
        }

        /** Represents a SetSubjectCommand. */
        class SetSubjectCommand {

            /**
             * Constructs a new SetSubjectCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISetSubjectCommand);

            /** SetSubjectCommand version. */
            version: number;

            /** SetSubjectCommand name. */
            name: string;

            /** SetSubjectCommand subject. */
            subject?: (mokv.v1.IStoredSubject|null);

            /** SetSubjectCommand loginKey. */
            loginKey: string;

            /** SetSubjectCommand trust. */
            trust?: (mokv.v1.IStoredTrust|null);

            /**
             * Creates a new SetSubjectCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SetSubjectCommand instance
             */
            static create(properties?: mokv.v1.ISetSubjectCommand): mokv.v1.SetSubjectCommand;

            /**
             * Encodes the specified SetSubjectCommand message. Does not implicitly {@link mokv.v1.SetSubjectCommand.verify|verify} messages.
             * @param message SetSubjectCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISetSubjectCommand, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetSubjectCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SetSubjectCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SetSubjectCommand;
        }

        /** Properties of a SnapshotRecord. */
        interface ISnapshotRecord {

            /** SnapshotRecord key */
            key?: (Uint8Array|null);

            /** SnapshotRecord value */
            value?: (Uint8Array|null);

            /** SnapshotRecord stamp */
            stamp?: (Uint8Array|null);

            /** SnapshotRecord createRevision */
            createRevision?: (number|null);

            /** SnapshotRecord modRevision */
            modRevision?: (number|null);

            /** SnapshotRecord version */
            version?: (number|null);

            /** SnapshotRecord expiresAtMs */
            expiresAtMs?: (number|null);

            /** SnapshotRecord leaseId */
            leaseId?: (number|null);

            /** SnapshotRecord leaseAlias */
            leaseAlias?: (string|null);

            /** SnapshotRecord eventRevision */
            eventRevision?: (number|null);

            /** SnapshotRecord expired */
            expired?: (boolean|null);

            /** SnapshotRecord eventStamp */
            eventStamp?: (Uint8Array|null);

            /** SnapshotRecord header */
            header?: (mokv.v1.ISnapshotHeader|null);

            /** SnapshotRecord lease */
            lease?: (mokv.v1.ISnapshotLease|null);

            /** SnapshotRecord client */
            client?: (mokv.v1.ISnapshotClient|null);

            /** SnapshotRecord staged */
            staged?: (mokv.v1.IStagedKey|null);

            /** SnapshotRecord stagedLease */
            stagedLease?: (mokv.v1.IStagedLease|null);

            /** SnapshotRecord kept */
            kept?: (Uint8Array|null);

            /** SnapshotRecord stagedKept */
            stagedKept?: (Uint8Array|null);

            /** SnapshotRecord formerLeaseId */
            formerLeaseId?: (number|null);
        }

        /** Represents a SnapshotRecord. */
        class SnapshotRecord {

            /**
             * Constructs a new SnapshotRecord.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISnapshotRecord);

            /** SnapshotRecord key. */
            key: Uint8Array;

            /** SnapshotRecord value. */
            value: Uint8Array;

            /** SnapshotRecord stamp. */
            stamp: Uint8Array;

            /** SnapshotRecord createRevision. */
            createRevision: number;

            /** SnapshotRecord modRevision. */
            modRevision: number;

            /** SnapshotRecord version. */
            version: number;

            /** SnapshotRecord expiresAtMs. */
            expiresAtMs: number;

            /** SnapshotRecord leaseId. */
            leaseId: number;

            /** SnapshotRecord leaseAlias. */
            leaseAlias: string;

            /** SnapshotRecord eventRevision. */
            eventRevision: number;

            /** SnapshotRecord expired. */
            expired: boolean;

            /** SnapshotRecord eventStamp. */
            eventStamp: Uint8Array;

            /** SnapshotRecord header. */
            header?: (mokv.v1.ISnapshotHeader|null);

            /** SnapshotRecord lease. */
            lease?: (mokv.v1.ISnapshotLease|null);

            /** SnapshotRecord client. */
            client?: (mokv.v1.ISnapshotClient|null);

            /** SnapshotRecord staged. */
            staged?: (mokv.v1.IStagedKey|null);

            /** SnapshotRecord stagedLease. */
            stagedLease?: (mokv.v1.IStagedLease|null);

            /** SnapshotRecord kept. */
            kept?: (Uint8Array|null);

            /** SnapshotRecord stagedKept. */
            stagedKept?: (Uint8Array|null);

            /** SnapshotRecord formerLeaseId. */
            formerLeaseId: number;

            /**
             * Creates a new SnapshotRecord instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SnapshotRecord instance
             */
            static create(properties?: mokv.v1.ISnapshotRecord): mokv.v1.SnapshotRecord;

            /**
             * Encodes the specified SnapshotRecord message. Does not implicitly {@link mokv.v1.SnapshotRecord.verify|verify} messages.
             * @param message SnapshotRecord message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISnapshotRecord, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotRecord message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SnapshotRecord;
        }

        /** Properties of a Kept. */
        interface IKept {

            /** Kept rule */
            rule?: (mokv.v1.IKeptRule|null);

            /** Kept version */
            version?: (mokv.v1.IKeptVersion|null);

            /** Kept kind */
            kind?: ("rule"|"version");
        }

        /** Represents a Kept. */
        class Kept {

            /**
             * Constructs a new Kept.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKept);

            /** Kept rule. */
            rule?: (mokv.v1.IKeptRule|null);

            /** Kept version. */
            version?: (mokv.v1.IKeptVersion|null);

            /** Kept kind. */
            kind?: ("rule"|"version");

            /**
             * Creates a new Kept instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Kept instance
             */
            static create(properties?: mokv.v1.IKept): mokv.v1.Kept;

            /**
             * Encodes the specified Kept message. Does not implicitly {@link mokv.v1.Kept.verify|verify} messages.
             * @param message Kept message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKept, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Kept message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Kept
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.Kept;
        }

        /** Properties of a KeptRule. */
        interface IKeptRule {

            /** KeptRule prefix */
            prefix?: (Uint8Array|null);

            /** KeptRule versions */
            versions?: (number|null);

            /** KeptRule deletedMs */
            deletedMs?: (number|null);

            /** KeptRule sinceRevision */
            sinceRevision?: (number|null);

            /** KeptRule sinceMs */
            sinceMs?: (number|null);
        }

        /** Represents a KeptRule. */
        class KeptRule {

            /**
             * Constructs a new KeptRule.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeptRule);

            /** KeptRule prefix. */
            prefix: Uint8Array;

            /** KeptRule versions. */
            versions: number;

            /** KeptRule deletedMs. */
            deletedMs: number;

            /** KeptRule sinceRevision. */
            sinceRevision: number;

            /** KeptRule sinceMs. */
            sinceMs: number;

            /**
             * Creates a new KeptRule instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeptRule instance
             */
            static create(properties?: mokv.v1.IKeptRule): mokv.v1.KeptRule;

            /**
             * Encodes the specified KeptRule message. Does not implicitly {@link mokv.v1.KeptRule.verify|verify} messages.
             * @param message KeptRule message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeptRule, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeptRule message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeptRule
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeptRule;
        }

        /** Properties of a KeptVersion. */
        interface IKeptVersion {

            /** KeptVersion key */
            key?: (Uint8Array|null);

            /** KeptVersion value */
            value?: (Uint8Array|null);

            /** KeptVersion stamp */
            stamp?: (Uint8Array|null);

            /** KeptVersion createRevision */
            createRevision?: (number|null);

            /** KeptVersion modRevision */
            modRevision?: (number|null);

            /** KeptVersion version */
            version?: (number|null);

            /** KeptVersion expiresAtMs */
            expiresAtMs?: (number|null);

            /** KeptVersion end */
            end?: (number|null);

            /** KeptVersion endRevision */
            endRevision?: (number|null);

            /** KeptVersion endStamp */
            endStamp?: (Uint8Array|null);

            /** KeptVersion dropAtMs */
            dropAtMs?: (number|null);
        }

        /** Represents a KeptVersion. */
        class KeptVersion {

            /**
             * Constructs a new KeptVersion.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IKeptVersion);

            /** KeptVersion key. */
            key: Uint8Array;

            /** KeptVersion value. */
            value: Uint8Array;

            /** KeptVersion stamp. */
            stamp: Uint8Array;

            /** KeptVersion createRevision. */
            createRevision: number;

            /** KeptVersion modRevision. */
            modRevision: number;

            /** KeptVersion version. */
            version: number;

            /** KeptVersion expiresAtMs. */
            expiresAtMs: number;

            /** KeptVersion end. */
            end: number;

            /** KeptVersion endRevision. */
            endRevision: number;

            /** KeptVersion endStamp. */
            endStamp: Uint8Array;

            /** KeptVersion dropAtMs. */
            dropAtMs: number;

            /**
             * Creates a new KeptVersion instance using the specified properties.
             * @param [properties] Properties to set
             * @returns KeptVersion instance
             */
            static create(properties?: mokv.v1.IKeptVersion): mokv.v1.KeptVersion;

            /**
             * Encodes the specified KeptVersion message. Does not implicitly {@link mokv.v1.KeptVersion.verify|verify} messages.
             * @param message KeptVersion message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IKeptVersion, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a KeptVersion message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns KeptVersion
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.KeptVersion;
        }

        /** Properties of a SnapshotHeader. */
        interface ISnapshotHeader {

            /** SnapshotHeader format */
            format?: (number|null);

            /** SnapshotHeader revision */
            revision?: (number|null);

            /** SnapshotHeader keys */
            keys?: (number|null);

            /** SnapshotHeader appliedHash */
            appliedHash?: (number|null);

            /** SnapshotHeader timeMs */
            timeMs?: (number|null);

            /** SnapshotHeader lastLeaseId */
            lastLeaseId?: (number|null);

            /** SnapshotHeader leases */
            leases?: (number|null);

            /** SnapshotHeader clients */
            clients?: (number|null);

            /** SnapshotHeader staged */
            staged?: (number|null);

            /** SnapshotHeader restoreId */
            restoreId?: (Uint8Array|null);

            /** SnapshotHeader clusterId */
            clusterId?: (string|null);

            /** SnapshotHeader clusterVersion */
            clusterVersion?: (number|null);

            /** SnapshotHeader leaseClockMs */
            leaseClockMs?: (number|null);

            /** SnapshotHeader historyRevisions */
            historyRevisions?: (number|null);

            /** SnapshotHeader events */
            events?: (number|null);

            /** SnapshotHeader compaction */
            compaction?: (number|null);

            /** SnapshotHeader limits */
            limits?: (mokv.v1.IStateLimits|null);

            /** SnapshotHeader kept */
            kept?: (number|null);

            /** SnapshotHeader restoredMs */
            restoredMs?: (number|null);

            /** SnapshotHeader subjects */
            subjects?: (mokv.v1.IStoredSubjects|null);

            /** SnapshotHeader wallMs */
            wallMs?: (number|null);

            /** SnapshotHeader epochs */
            epochs?: (mokv.v1.IClockEpoch[]|null);

            /** SnapshotHeader isContinuous */
            isContinuous?: (boolean|null);

            /** SnapshotHeader leased */
            leased?: (mokv.v1.ILeasedSpans|null);

            /** SnapshotHeader restores */
            restores?: (number|null);

            /** SnapshotHeader marksLeases */
            marksLeases?: (boolean|null);
        }

        /** Represents a SnapshotHeader. */
        class SnapshotHeader {

            /**
             * Constructs a new SnapshotHeader.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISnapshotHeader);

            /** SnapshotHeader format. */
            format: number;

            /** SnapshotHeader revision. */
            revision: number;

            /** SnapshotHeader keys. */
            keys: number;

            /** SnapshotHeader appliedHash. */
            appliedHash: number;

            /** SnapshotHeader timeMs. */
            timeMs: number;

            /** SnapshotHeader lastLeaseId. */
            lastLeaseId: number;

            /** SnapshotHeader leases. */
            leases: number;

            /** SnapshotHeader clients. */
            clients: number;

            /** SnapshotHeader staged. */
            staged: number;

            /** SnapshotHeader restoreId. */
            restoreId: Uint8Array;

            /** SnapshotHeader clusterId. */
            clusterId: string;

            /** SnapshotHeader clusterVersion. */
            clusterVersion: number;

            /** SnapshotHeader leaseClockMs. */
            leaseClockMs: number;

            /** SnapshotHeader historyRevisions. */
            historyRevisions: number;

            /** SnapshotHeader events. */
            events: number;

            /** SnapshotHeader compaction. */
            compaction: number;

            /** SnapshotHeader limits. */
            limits?: (mokv.v1.IStateLimits|null);

            /** SnapshotHeader kept. */
            kept: number;

            /** SnapshotHeader restoredMs. */
            restoredMs: number;

            /** SnapshotHeader subjects. */
            subjects?: (mokv.v1.IStoredSubjects|null);

            /** SnapshotHeader wallMs. */
            wallMs: number;

            /** SnapshotHeader epochs. */
            epochs: mokv.v1.IClockEpoch[];

            /** SnapshotHeader isContinuous. */
            isContinuous: boolean;

            /** SnapshotHeader leased. */
            leased?: (mokv.v1.ILeasedSpans|null);

            /** SnapshotHeader restores. */
            restores: number;

            /** SnapshotHeader marksLeases. */
            marksLeases: boolean;

            /**
             * Creates a new SnapshotHeader instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SnapshotHeader instance
             */
            static create(properties?: mokv.v1.ISnapshotHeader): mokv.v1.SnapshotHeader;

            /**
             * Encodes the specified SnapshotHeader message. Does not implicitly {@link mokv.v1.SnapshotHeader.verify|verify} messages.
             * @param message SnapshotHeader message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISnapshotHeader, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotHeader message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotHeader
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SnapshotHeader;
        }

        /** Properties of a ClockEpoch. */
        interface IClockEpoch {

            /** ClockEpoch revision */
            revision?: (number|null);

            /** ClockEpoch startMs */
            startMs?: (number|null);

            /** ClockEpoch expectedMs */
            expectedMs?: (number|null);

            /** ClockEpoch isObserved */
            isObserved?: (boolean|null);
        }

        /** Represents a ClockEpoch. */
        class ClockEpoch {

            /**
             * Constructs a new ClockEpoch.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IClockEpoch);

            /** ClockEpoch revision. */
            revision: number;

            /** ClockEpoch startMs. */
            startMs: number;

            /** ClockEpoch expectedMs. */
            expectedMs: number;

            /** ClockEpoch isObserved. */
            isObserved: boolean;

            /**
             * Creates a new ClockEpoch instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ClockEpoch instance
             */
            static create(properties?: mokv.v1.IClockEpoch): mokv.v1.ClockEpoch;

            /**
             * Encodes the specified ClockEpoch message. Does not implicitly {@link mokv.v1.ClockEpoch.verify|verify} messages.
             * @param message ClockEpoch message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IClockEpoch, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClockEpoch message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ClockEpoch
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ClockEpoch;
        }

        /** Properties of a SnapshotLease. */
        interface ISnapshotLease {

            /** SnapshotLease id */
            id?: (number|null);

            /** SnapshotLease owner */
            owner?: (Uint8Array|null);

            /** SnapshotLease ttlMs */
            ttlMs?: (number|null);

            /** SnapshotLease expiresAtMs */
            expiresAtMs?: (number|null);

            /** SnapshotLease alias */
            alias?: (string|null);
        }

        /** Represents a SnapshotLease. */
        class SnapshotLease {

            /**
             * Constructs a new SnapshotLease.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISnapshotLease);

            /** SnapshotLease id. */
            id: number;

            /** SnapshotLease owner. */
            owner: Uint8Array;

            /** SnapshotLease ttlMs. */
            ttlMs: number;

            /** SnapshotLease expiresAtMs. */
            expiresAtMs: number;

            /** SnapshotLease alias. */
            alias: string;

            /**
             * Creates a new SnapshotLease instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SnapshotLease instance
             */
            static create(properties?: mokv.v1.ISnapshotLease): mokv.v1.SnapshotLease;

            /**
             * Encodes the specified SnapshotLease message. Does not implicitly {@link mokv.v1.SnapshotLease.verify|verify} messages.
             * @param message SnapshotLease message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISnapshotLease, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotLease message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotLease
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SnapshotLease;
        }

        /** Properties of a SnapshotClient. */
        interface ISnapshotClient {

            /** SnapshotClient client */
            client?: (Uint8Array|null);

            /** SnapshotClient firstOpen */
            firstOpen?: (number|null);

            /** SnapshotClient requests */
            requests?: (mokv.v1.ISnapshotRequest[]|null);

            /** SnapshotClient seenMs */
            seenMs?: (number|null);
        }

        /** Represents a SnapshotClient. */
        class SnapshotClient {

            /**
             * Constructs a new SnapshotClient.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISnapshotClient);

            /** SnapshotClient client. */
            client: Uint8Array;

            /** SnapshotClient firstOpen. */
            firstOpen: number;

            /** SnapshotClient requests. */
            requests: mokv.v1.ISnapshotRequest[];

            /** SnapshotClient seenMs. */
            seenMs: number;

            /**
             * Creates a new SnapshotClient instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SnapshotClient instance
             */
            static create(properties?: mokv.v1.ISnapshotClient): mokv.v1.SnapshotClient;

            /**
             * Encodes the specified SnapshotClient message. Does not implicitly {@link mokv.v1.SnapshotClient.verify|verify} messages.
             * @param message SnapshotClient message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISnapshotClient, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotClient message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotClient
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SnapshotClient;
        }

        /** Properties of a SnapshotRequest. */
        interface ISnapshotRequest {

            /** SnapshotRequest sequence */
            sequence?: (number|null);

            /** SnapshotRequest commandHash */
            commandHash?: (number|null);

            /** SnapshotRequest outcome */
            outcome?: (mokv.v1.IRememberedOutcome|null);

            /** SnapshotRequest restores */
            restores?: (number|null);
        }

        /** Represents a SnapshotRequest. */
        class SnapshotRequest {

            /**
             * Constructs a new SnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ISnapshotRequest);

            /** SnapshotRequest sequence. */
            sequence: number;

            /** SnapshotRequest commandHash. */
            commandHash: number;

            /** SnapshotRequest outcome. */
            outcome?: (mokv.v1.IRememberedOutcome|null);

            /** SnapshotRequest restores. */
            restores: number;

            /**
             * Creates a new SnapshotRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns SnapshotRequest instance
             */
            static create(properties?: mokv.v1.ISnapshotRequest): mokv.v1.SnapshotRequest;

            /**
             * Encodes the specified SnapshotRequest message. Does not implicitly {@link mokv.v1.SnapshotRequest.verify|verify} messages.
             * @param message SnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ISnapshotRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns SnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.SnapshotRequest;
        }

        /** Properties of a RememberedOutcome. */
        interface IRememberedOutcome {

            /** RememberedOutcome revision */
            revision?: (number|null);

            /** RememberedOutcome set */
            set?: (boolean|null);

            /** RememberedOutcome delete */
            "delete"?: (boolean|null);

            /** RememberedOutcome deleteRange */
            deleteRange?: (number|null);

            /** RememberedOutcome touch */
            touch?: (number|null);

            /** RememberedOutcome txn */
            txn?: (mokv.v1.IRememberedTxn|null);

            /** RememberedOutcome lease */
            lease?: (mokv.v1.IRememberedLease|null);

            /** RememberedOutcome revoked */
            revoked?: (number|null);

            /** RememberedOutcome expired */
            expired?: (number|null);

            /** RememberedOutcome staged */
            staged?: (number|null);

            /** RememberedOutcome restored */
            restored?: (number|null);

            /** RememberedOutcome rejected */
            rejected?: (string|null);

            /** RememberedOutcome conditionFailed */
            conditionFailed?: (boolean|null);

            /** RememberedOutcome notFound */
            notFound?: (string|null);

            /** RememberedOutcome noCounter */
            noCounter?: (Uint8Array|null);

            /** RememberedOutcome refused */
            refused?: (boolean|null);

            /** RememberedOutcome previous */
            previous?: (mokv.v1.IRememberedItem|null);

            /** RememberedOutcome counter */
            counter?: (string|null);

            /** RememberedOutcome overflows */
            overflows?: (boolean|null);

            /** RememberedOutcome kind */
            kind?: ("set"|"delete"|"deleteRange"|"touch"|"txn"|"lease"|"revoked"|"expired"|"staged"|"restored"|"rejected"|"conditionFailed"|"notFound"|"noCounter"|"refused");
        }

        /** Represents a RememberedOutcome. */
        class RememberedOutcome {

            /**
             * Constructs a new RememberedOutcome.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRememberedOutcome);

            /** RememberedOutcome revision. */
            revision: number;

            /** RememberedOutcome set. */
            set?: (boolean|null);

            /** RememberedOutcome delete. */
            delete?: (boolean|null);

            /** RememberedOutcome deleteRange. */
            deleteRange?: (number|null);

            /** RememberedOutcome touch. */
            touch?: (number|null);

            /** RememberedOutcome txn. */
            txn?: (mokv.v1.IRememberedTxn|null);

            /** RememberedOutcome lease. */
            lease?: (mokv.v1.IRememberedLease|null);

            /** RememberedOutcome revoked. */
            revoked?: (number|null);

            /** RememberedOutcome expired. */
            expired?: (number|null);

            /** RememberedOutcome staged. */
            staged?: (number|null);

            /** RememberedOutcome restored. */
            restored?: (number|null);

            /** RememberedOutcome rejected. */
            rejected?: (string|null);

            /** RememberedOutcome conditionFailed. */
            conditionFailed?: (boolean|null);

            /** RememberedOutcome notFound. */
            notFound?: (string|null);

            /** RememberedOutcome noCounter. */
            noCounter?: (Uint8Array|null);

            /** RememberedOutcome refused. */
            refused?: (boolean|null);

            /** RememberedOutcome previous. */
            previous?: (mokv.v1.IRememberedItem|null);

            /** RememberedOutcome counter. */
            counter: string;

            /** RememberedOutcome overflows. */
            overflows: boolean;

            /** RememberedOutcome kind. */
            kind?: ("set"|"delete"|"deleteRange"|"touch"|"txn"|"lease"|"revoked"|"expired"|"staged"|"restored"|"rejected"|"conditionFailed"|"notFound"|"noCounter"|"refused");

            /**
             * Creates a new RememberedOutcome instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RememberedOutcome instance
             */
            static create(properties?: mokv.v1.IRememberedOutcome): mokv.v1.RememberedOutcome;

            /**
             * Encodes the specified RememberedOutcome message. Does not implicitly {@link mokv.v1.RememberedOutcome.verify|verify} messages.
             * @param message RememberedOutcome message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRememberedOutcome, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RememberedOutcome message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RememberedOutcome
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RememberedOutcome;
        }

        /** Properties of a RememberedLease. */
        interface IRememberedLease {

            /** RememberedLease id */
            id?: (number|null);

            /** RememberedLease ttlMs */
            ttlMs?: (number|null);
        }

        /** Represents a RememberedLease. */
        class RememberedLease {

            /**
             * Constructs a new RememberedLease.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRememberedLease);

            /** RememberedLease id. */
            id: number;

            /** RememberedLease ttlMs. */
            ttlMs: number;

            /**
             * Creates a new RememberedLease instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RememberedLease instance
             */
            static create(properties?: mokv.v1.IRememberedLease): mokv.v1.RememberedLease;

            /**
             * Encodes the specified RememberedLease message. Does not implicitly {@link mokv.v1.RememberedLease.verify|verify} messages.
             * @param message RememberedLease message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRememberedLease, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RememberedLease message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RememberedLease
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RememberedLease;
        }

        /** Properties of a RememberedItem. */
        interface IRememberedItem {

            /** RememberedItem value */
            value?: (Uint8Array|null);

            /** RememberedItem createRevision */
            createRevision?: (number|null);

            /** RememberedItem modRevision */
            modRevision?: (number|null);

            /** RememberedItem version */
            version?: (number|null);

            /** RememberedItem expiresAtMs */
            expiresAtMs?: (number|null);

            /** RememberedItem leaseId */
            leaseId?: (number|null);

            /** RememberedItem stamp */
            stamp?: (Uint8Array|null);
        }

        /** Represents a RememberedItem. */
        class RememberedItem {

            /**
             * Constructs a new RememberedItem.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRememberedItem);

            /** RememberedItem value. */
            value: Uint8Array;

            /** RememberedItem createRevision. */
            createRevision: number;

            /** RememberedItem modRevision. */
            modRevision: number;

            /** RememberedItem version. */
            version: number;

            /** RememberedItem expiresAtMs. */
            expiresAtMs: number;

            /** RememberedItem leaseId. */
            leaseId: number;

            /** RememberedItem stamp. */
            stamp: Uint8Array;

            /**
             * Creates a new RememberedItem instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RememberedItem instance
             */
            static create(properties?: mokv.v1.IRememberedItem): mokv.v1.RememberedItem;

            /**
             * Encodes the specified RememberedItem message. Does not implicitly {@link mokv.v1.RememberedItem.verify|verify} messages.
             * @param message RememberedItem message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRememberedItem, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RememberedItem message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RememberedItem
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RememberedItem;
        }

        /** Properties of a RememberedTxn. */
        interface IRememberedTxn {

            /** RememberedTxn succeeded */
            succeeded?: (boolean|null);

            /** RememberedTxn results */
            results?: (mokv.v1.IRememberedResult[]|null);
        }

        /** Represents a RememberedTxn. */
        class RememberedTxn {

            /**
             * Constructs a new RememberedTxn.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRememberedTxn);

            /** RememberedTxn succeeded. */
            succeeded: boolean;

            /** RememberedTxn results. */
            results: mokv.v1.IRememberedResult[];

            /**
             * Creates a new RememberedTxn instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RememberedTxn instance
             */
            static create(properties?: mokv.v1.IRememberedTxn): mokv.v1.RememberedTxn;

            /**
             * Encodes the specified RememberedTxn message. Does not implicitly {@link mokv.v1.RememberedTxn.verify|verify} messages.
             * @param message RememberedTxn message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRememberedTxn, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RememberedTxn message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RememberedTxn
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RememberedTxn;
        }

        /** Properties of a RememberedResult. */
        interface IRememberedResult {

            /** RememberedResult get */
            get?: (mokv.v1.IRememberedItem|null);

            /** RememberedResult write */
            write?: (mokv.v1.IRememberedOutcome|null);

            /** RememberedResult absent */
            absent?: (boolean|null);

            /** RememberedResult kind */
            kind?: ("get"|"write"|"absent");
        }

        /** Represents a RememberedResult. */
        class RememberedResult {

            /**
             * Constructs a new RememberedResult.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IRememberedResult);

            /** RememberedResult get. */
            get?: (mokv.v1.IRememberedItem|null);

            /** RememberedResult write. */
            write?: (mokv.v1.IRememberedOutcome|null);

            /** RememberedResult absent. */
            absent?: (boolean|null);

            /** RememberedResult kind. */
            kind?: ("get"|"write"|"absent");

            /**
             * Creates a new RememberedResult instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RememberedResult instance
             */
            static create(properties?: mokv.v1.IRememberedResult): mokv.v1.RememberedResult;

            /**
             * Encodes the specified RememberedResult message. Does not implicitly {@link mokv.v1.RememberedResult.verify|verify} messages.
             * @param message RememberedResult message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IRememberedResult, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RememberedResult message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns RememberedResult
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.RememberedResult;
        }

        /** Properties of a StoredSubjects. */
        interface IStoredSubjects {

            /** StoredSubjects subjects */
            subjects?: (mokv.v1.IStoredSubject[]|null);

            /** StoredSubjects version */
            version?: (number|null);

            /** StoredSubjects loginKey */
            loginKey?: (string|null);

            /** StoredSubjects trust */
            trust?: (mokv.v1.IStoredTrust|null);
        }

        /** Represents a StoredSubjects. */
        class StoredSubjects {

            /**
             * Constructs a new StoredSubjects.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStoredSubjects);

            /** StoredSubjects subjects. */
            subjects: mokv.v1.IStoredSubject[];

            /** StoredSubjects version. */
            version: number;

            /** StoredSubjects loginKey. */
            loginKey: string;

            /** StoredSubjects trust. */
            trust?: (mokv.v1.IStoredTrust|null);

            /**
             * Creates a new StoredSubjects instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StoredSubjects instance
             */
            static create(properties?: mokv.v1.IStoredSubjects): mokv.v1.StoredSubjects;

            /**
             * Encodes the specified StoredSubjects message. Does not implicitly {@link mokv.v1.StoredSubjects.verify|verify} messages.
             * @param message StoredSubjects message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStoredSubjects, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredSubjects message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StoredSubjects
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredSubjects;
        }

        /** Properties of a StoredTrust. */
        interface IStoredTrust {

            /** StoredTrust revocations */
            revocations?: (mokv.v1.StoredTrust.IRevocation[]|null);

            /** StoredTrust invitations */
            invitations?: (mokv.v1.StoredTrust.IInvitation[]|null);

            /** StoredTrust acceptsTokens */
            acceptsTokens?: (boolean|null);

            /** StoredTrust pendingVoters */
            pendingVoters?: (string[]|null);

            /** StoredTrust formerClusterIds */
            formerClusterIds?: (string[]|null);

            /** StoredTrust removeRevocations */
            removeRevocations?: (string[]|null);

            /** StoredTrust removeInvitations */
            removeInvitations?: (string[]|null);

            /** StoredTrust removePendingVoters */
            removePendingVoters?: (string[]|null);

            /** StoredTrust rotation */
            rotation?: (mokv.v1.StoredTrust.IRotation|null);

            /** StoredTrust policy */
            policy?: (mokv.v1.StoredTrust.IPolicy|null);

            /** StoredTrust gossipKeys */
            gossipKeys?: (mokv.v1.StoredTrust.IGossipKeys|null);

            /** StoredTrust backups */
            backups?: (mokv.v1.StoredTrust.IBackups|null);

            /** StoredTrust guards */
            guards?: (mokv.v1.IGuard[]|null);

            /** StoredTrust removeGuards */
            removeGuards?: (string[]|null);
        }

        /** Represents a StoredTrust. */
        class StoredTrust {

            /**
             * Constructs a new StoredTrust.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStoredTrust);

            /** StoredTrust revocations. */
            revocations: mokv.v1.StoredTrust.IRevocation[];

            /** StoredTrust invitations. */
            invitations: mokv.v1.StoredTrust.IInvitation[];

            /** StoredTrust acceptsTokens. */
            acceptsTokens?: (boolean|null);

            /** StoredTrust pendingVoters. */
            pendingVoters: string[];

            /** StoredTrust formerClusterIds. */
            formerClusterIds: string[];

            /** StoredTrust removeRevocations. */
            removeRevocations: string[];

            /** StoredTrust removeInvitations. */
            removeInvitations: string[];

            /** StoredTrust removePendingVoters. */
            removePendingVoters: string[];

            /** StoredTrust rotation. */
            rotation?: (mokv.v1.StoredTrust.IRotation|null);

            /** StoredTrust policy. */
            policy?: (mokv.v1.StoredTrust.IPolicy|null);

            /** StoredTrust gossipKeys. */
            gossipKeys?: (mokv.v1.StoredTrust.IGossipKeys|null);

            /** StoredTrust backups. */
            backups?: (mokv.v1.StoredTrust.IBackups|null);

            /** StoredTrust guards. */
            guards: mokv.v1.IGuard[];

            /** StoredTrust removeGuards. */
            removeGuards: string[];

            /**
             * Creates a new StoredTrust instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StoredTrust instance
             */
            static create(properties?: mokv.v1.IStoredTrust): mokv.v1.StoredTrust;

            /**
             * Encodes the specified StoredTrust message. Does not implicitly {@link mokv.v1.StoredTrust.verify|verify} messages.
             * @param message StoredTrust message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStoredTrust, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredTrust message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StoredTrust
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredTrust;
        }

        namespace StoredTrust {

            /** Properties of a Policy. */
            interface IPolicy {

                /** Policy version */
                version?: (number|null);

                /** Policy digest */
                digest?: (string|null);

                /** Policy policy */
                policy?: (string|null);

                /** Policy model */
                model?: (string|null);

                /** Policy author */
                author?: (string|null);
            }

            /** Represents a Policy. */
            class Policy {

                /**
                 * Constructs a new Policy.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredTrust.IPolicy);

                /** Policy version. */
                version: number;

                /** Policy digest. */
                digest: string;

                /** Policy policy. */
                policy: string;

                /** Policy model. */
                model: string;

                /** Policy author. */
                author: string;

                /**
                 * Creates a new Policy instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Policy instance
                 */
                static create(properties?: mokv.v1.StoredTrust.IPolicy): mokv.v1.StoredTrust.Policy;

                /**
                 * Encodes the specified Policy message. Does not implicitly {@link mokv.v1.StoredTrust.Policy.verify|verify} messages.
                 * @param message Policy message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredTrust.IPolicy, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Policy message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Policy
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredTrust.Policy;
            }

            /** Properties of a GossipKeys. */
            interface IGossipKeys {

                /** GossipKeys version */
                version?: (number|null);

                /** GossipKeys fingerprints */
                fingerprints?: (string[]|null);
            }

            /** Represents a GossipKeys. */
            class GossipKeys {

                /**
                 * Constructs a new GossipKeys.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredTrust.IGossipKeys);

                /** GossipKeys version. */
                version: number;

                /** GossipKeys fingerprints. */
                fingerprints: string[];

                /**
                 * Creates a new GossipKeys instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns GossipKeys instance
                 */
                static create(properties?: mokv.v1.StoredTrust.IGossipKeys): mokv.v1.StoredTrust.GossipKeys;

                /**
                 * Encodes the specified GossipKeys message. Does not implicitly {@link mokv.v1.StoredTrust.GossipKeys.verify|verify} messages.
                 * @param message GossipKeys message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredTrust.IGossipKeys, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a GossipKeys message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns GossipKeys
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredTrust.GossipKeys;
            }

            /** Properties of a Backups. */
            interface IBackups {

                /** Backups members */
                members?: (mokv.v1.StoredTrust.IBackupMember[]|null);

                /** Backups dismissed */
                dismissed?: (boolean|null);
            }

            /** Represents a Backups. */
            class Backups {

                /**
                 * Constructs a new Backups.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredTrust.IBackups);

                /** Backups members. */
                members: mokv.v1.StoredTrust.IBackupMember[];

                /** Backups dismissed. */
                dismissed: boolean;

                /**
                 * Creates a new Backups instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Backups instance
                 */
                static create(properties?: mokv.v1.StoredTrust.IBackups): mokv.v1.StoredTrust.Backups;

                /**
                 * Encodes the specified Backups message. Does not implicitly {@link mokv.v1.StoredTrust.Backups.verify|verify} messages.
                 * @param message Backups message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredTrust.IBackups, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Backups message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Backups
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredTrust.Backups;
            }

            /** Properties of a BackupMember. */
            interface IBackupMember {

                /** BackupMember id */
                id?: (string|null);

                /** BackupMember settings */
                settings?: (string[]|null);
            }

            /** Represents a BackupMember. */
            class BackupMember {

                /**
                 * Constructs a new BackupMember.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredTrust.IBackupMember);

                /** BackupMember id. */
                id: string;

                /** BackupMember settings. */
                settings: string[];

                /**
                 * Creates a new BackupMember instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns BackupMember instance
                 */
                static create(properties?: mokv.v1.StoredTrust.IBackupMember): mokv.v1.StoredTrust.BackupMember;

                /**
                 * Encodes the specified BackupMember message. Does not implicitly {@link mokv.v1.StoredTrust.BackupMember.verify|verify} messages.
                 * @param message BackupMember message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredTrust.IBackupMember, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BackupMember message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BackupMember
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredTrust.BackupMember;
            }

            /** Properties of a Rotation. */
            interface IRotation {

                /** Rotation step */
                step?: (string|null);

                /** Rotation certificate */
                certificate?: (string|null);

                /** Rotation trustedMs */
                trustedMs?: (number|null);

                /** Rotation oldFingerprint */
                oldFingerprint?: (string|null);

                /** Rotation abandoned */
                abandoned?: (string[]|null);
            }

            /** Represents a Rotation. */
            class Rotation {

                /**
                 * Constructs a new Rotation.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredTrust.IRotation);

                /** Rotation step. */
                step: string;

                /** Rotation certificate. */
                certificate: string;

                /** Rotation trustedMs. */
                trustedMs: number;

                /** Rotation oldFingerprint. */
                oldFingerprint: string;

                /** Rotation abandoned. */
                abandoned: string[];

                /**
                 * Creates a new Rotation instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Rotation instance
                 */
                static create(properties?: mokv.v1.StoredTrust.IRotation): mokv.v1.StoredTrust.Rotation;

                /**
                 * Encodes the specified Rotation message. Does not implicitly {@link mokv.v1.StoredTrust.Rotation.verify|verify} messages.
                 * @param message Rotation message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredTrust.IRotation, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Rotation message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Rotation
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredTrust.Rotation;
            }

            /** Properties of a Revocation. */
            interface IRevocation {

                /** Revocation serial */
                serial?: (string|null);

                /** Revocation user */
                user?: (string|null);

                /** Revocation revokedMs */
                revokedMs?: (number|null);

                /** Revocation expiresMs */
                expiresMs?: (number|null);
            }

            /** Represents a Revocation. */
            class Revocation {

                /**
                 * Constructs a new Revocation.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredTrust.IRevocation);

                /** Revocation serial. */
                serial: string;

                /** Revocation user. */
                user: string;

                /** Revocation revokedMs. */
                revokedMs: number;

                /** Revocation expiresMs. */
                expiresMs: number;

                /**
                 * Creates a new Revocation instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Revocation instance
                 */
                static create(properties?: mokv.v1.StoredTrust.IRevocation): mokv.v1.StoredTrust.Revocation;

                /**
                 * Encodes the specified Revocation message. Does not implicitly {@link mokv.v1.StoredTrust.Revocation.verify|verify} messages.
                 * @param message Revocation message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredTrust.IRevocation, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Revocation message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Revocation
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredTrust.Revocation;
            }

            /** Properties of an Invitation. */
            interface IInvitation {

                /** Invitation serial */
                serial?: (string|null);

                /** Invitation creator */
                creator?: (string|null);

                /** Invitation createdMs */
                createdMs?: (number|null);

                /** Invitation expiresMs */
                expiresMs?: (number|null);

                /** Invitation replaces */
                replaces?: (string|null);

                /** Invitation usedBy */
                usedBy?: (string|null);

                /** Invitation usedMs */
                usedMs?: (number|null);

                /** Invitation attemptHash */
                attemptHash?: (string|null);
            }

            /** Represents an Invitation. */
            class Invitation {

                /**
                 * Constructs a new Invitation.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredTrust.IInvitation);

                /** Invitation serial. */
                serial: string;

                /** Invitation creator. */
                creator: string;

                /** Invitation createdMs. */
                createdMs: number;

                /** Invitation expiresMs. */
                expiresMs: number;

                /** Invitation replaces. */
                replaces: string;

                /** Invitation usedBy. */
                usedBy: string;

                /** Invitation usedMs. */
                usedMs: number;

                /** Invitation attemptHash. */
                attemptHash: string;

                /**
                 * Creates a new Invitation instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Invitation instance
                 */
                static create(properties?: mokv.v1.StoredTrust.IInvitation): mokv.v1.StoredTrust.Invitation;

                /**
                 * Encodes the specified Invitation message. Does not implicitly {@link mokv.v1.StoredTrust.Invitation.verify|verify} messages.
                 * @param message Invitation message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredTrust.IInvitation, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Invitation message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Invitation
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredTrust.Invitation;
            }
        }

        /** Properties of a StoredSubject. */
        interface IStoredSubject {

            /** StoredSubject name */
            name?: (string|null);

            /** StoredSubject isRole */
            isRole?: (boolean|null);

            /** StoredSubject rules */
            rules?: (mokv.v1.StoredSubject.IRule[]|null);

            /** StoredSubject roles */
            roles?: (string[]|null);

            /** StoredSubject passwordHash */
            passwordHash?: (string|null);

            /** StoredSubject tokens */
            tokens?: (mokv.v1.StoredSubject.IToken[]|null);

            /** StoredSubject certificates */
            certificates?: (mokv.v1.StoredSubject.ICertificate[]|null);

            /** StoredSubject createdMs */
            createdMs?: (number|null);
        }

        /** Represents a StoredSubject. */
        class StoredSubject {

            /**
             * Constructs a new StoredSubject.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IStoredSubject);

            /** StoredSubject name. */
            name: string;

            /** StoredSubject isRole. */
            isRole: boolean;

            /** StoredSubject rules. */
            rules: mokv.v1.StoredSubject.IRule[];

            /** StoredSubject roles. */
            roles: string[];

            /** StoredSubject passwordHash. */
            passwordHash: string;

            /** StoredSubject tokens. */
            tokens: mokv.v1.StoredSubject.IToken[];

            /** StoredSubject certificates. */
            certificates: mokv.v1.StoredSubject.ICertificate[];

            /** StoredSubject createdMs. */
            createdMs: number;

            /**
             * Creates a new StoredSubject instance using the specified properties.
             * @param [properties] Properties to set
             * @returns StoredSubject instance
             */
            static create(properties?: mokv.v1.IStoredSubject): mokv.v1.StoredSubject;

            /**
             * Encodes the specified StoredSubject message. Does not implicitly {@link mokv.v1.StoredSubject.verify|verify} messages.
             * @param message StoredSubject message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IStoredSubject, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StoredSubject message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns StoredSubject
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredSubject;
        }

        namespace StoredSubject {

            /** Properties of a Rule. */
            interface IRule {

                /** Rule action */
                action?: (string|null);

                /** Rule object */
                object?: (string|null);
            }

            /** Represents a Rule. */
            class Rule {

                /**
                 * Constructs a new Rule.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredSubject.IRule);

                /** Rule action. */
                action: string;

                /** Rule object. */
                object: string;

                /**
                 * Creates a new Rule instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Rule instance
                 */
                static create(properties?: mokv.v1.StoredSubject.IRule): mokv.v1.StoredSubject.Rule;

                /**
                 * Encodes the specified Rule message. Does not implicitly {@link mokv.v1.StoredSubject.Rule.verify|verify} messages.
                 * @param message Rule message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredSubject.IRule, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Rule message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Rule
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredSubject.Rule;
            }

            /** Properties of a Token. */
            interface IToken {

                /** Token id */
                id?: (string|null);

                /** Token hash */
                hash?: (string|null);

                /** Token createdMs */
                createdMs?: (number|null);

                /** Token expiresMs */
                expiresMs?: (number|null);

                /** Token note */
                note?: (string|null);
            }

            /** Represents a Token. */
            class Token {

                /**
                 * Constructs a new Token.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredSubject.IToken);

                /** Token id. */
                id: string;

                /** Token hash. */
                hash: string;

                /** Token createdMs. */
                createdMs: number;

                /** Token expiresMs. */
                expiresMs: number;

                /** Token note. */
                note: string;

                /**
                 * Creates a new Token instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Token instance
                 */
                static create(properties?: mokv.v1.StoredSubject.IToken): mokv.v1.StoredSubject.Token;

                /**
                 * Encodes the specified Token message. Does not implicitly {@link mokv.v1.StoredSubject.Token.verify|verify} messages.
                 * @param message Token message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredSubject.IToken, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Token message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Token
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredSubject.Token;
            }

            /** Properties of a Certificate. */
            interface ICertificate {

                /** Certificate serial */
                serial?: (string|null);

                /** Certificate expiresMs */
                expiresMs?: (number|null);

                /** Certificate issuedMs */
                issuedMs?: (number|null);

                /** Certificate issuer */
                issuer?: (string|null);
            }

            /** Represents a Certificate. */
            class Certificate {

                /**
                 * Constructs a new Certificate.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.StoredSubject.ICertificate);

                /** Certificate serial. */
                serial: string;

                /** Certificate expiresMs. */
                expiresMs: number;

                /** Certificate issuedMs. */
                issuedMs: number;

                /** Certificate issuer. */
                issuer: string;

                /**
                 * Creates a new Certificate instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Certificate instance
                 */
                static create(properties?: mokv.v1.StoredSubject.ICertificate): mokv.v1.StoredSubject.Certificate;

                /**
                 * Encodes the specified Certificate message. Does not implicitly {@link mokv.v1.StoredSubject.Certificate.verify|verify} messages.
                 * @param message Certificate message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.StoredSubject.ICertificate, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Certificate message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Certificate
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.StoredSubject.Certificate;
            }
        }

        /** Properties of a ForwardedCall. */
        interface IForwardedCall {

            /** ForwardedCall id */
            id?: (number|null);

            /** ForwardedCall method */
            method?: (string|null);

            /** ForwardedCall user */
            user?: (string|null);

            /** ForwardedCall peer */
            peer?: (string|null);

            /** ForwardedCall certificateSerial */
            certificateSerial?: (string|null);

            /** ForwardedCall certificateSha256 */
            certificateSha256?: (string|null);

            /** ForwardedCall clusterId */
            clusterId?: (string|null);

            /** ForwardedCall timeoutMs */
            timeoutMs?: (number|null);

            /** ForwardedCall request */
            request?: (Uint8Array|null);

            /** ForwardedCall tokenId */
            tokenId?: (string|null);

            /** ForwardedCall tokenHash */
            tokenHash?: (string|null);

            /** ForwardedCall certificateValidFrom */
            certificateValidFrom?: (string|null);

            /** ForwardedCall certificateValidTo */
            certificateValidTo?: (string|null);

            /** ForwardedCall program */
            program?: (string|null);

            /** ForwardedCall tokenNeedsSwitch */
            tokenNeedsSwitch?: (boolean|null);

            /** ForwardedCall certificateUser */
            certificateUser?: (string|null);
        }

        /** Represents a ForwardedCall. */
        class ForwardedCall {

            /**
             * Constructs a new ForwardedCall.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IForwardedCall);

            /** ForwardedCall id. */
            id: number;

            /** ForwardedCall method. */
            method: string;

            /** ForwardedCall user. */
            user: string;

            /** ForwardedCall peer. */
            peer: string;

            /** ForwardedCall certificateSerial. */
            certificateSerial: string;

            /** ForwardedCall certificateSha256. */
            certificateSha256: string;

            /** ForwardedCall clusterId. */
            clusterId: string;

            /** ForwardedCall timeoutMs. */
            timeoutMs: number;

            /** ForwardedCall request. */
            request: Uint8Array;

            /** ForwardedCall tokenId. */
            tokenId: string;

            /** ForwardedCall tokenHash. */
            tokenHash: string;

            /** ForwardedCall certificateValidFrom. */
            certificateValidFrom: string;

            /** ForwardedCall certificateValidTo. */
            certificateValidTo: string;

            /** ForwardedCall program. */
            program: string;

            /** ForwardedCall tokenNeedsSwitch. */
            tokenNeedsSwitch: boolean;

            /** ForwardedCall certificateUser. */
            certificateUser: string;

            /**
             * Creates a new ForwardedCall instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ForwardedCall instance
             */
            static create(properties?: mokv.v1.IForwardedCall): mokv.v1.ForwardedCall;

            /**
             * Encodes the specified ForwardedCall message. Does not implicitly {@link mokv.v1.ForwardedCall.verify|verify} messages.
             * @param message ForwardedCall message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IForwardedCall, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForwardedCall message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ForwardedCall
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ForwardedCall;
        }

        /** Properties of a ForwardedAnswer. */
        interface IForwardedAnswer {

            /** ForwardedAnswer id */
            id?: (number|null);

            /** ForwardedAnswer code */
            code?: (number|null);

            /** ForwardedAnswer details */
            details?: (string|null);

            /** ForwardedAnswer trailers */
            trailers?: (mokv.v1.ForwardedAnswer.ITrailer[]|null);

            /** ForwardedAnswer response */
            response?: (Uint8Array|null);
        }

        /** Represents a ForwardedAnswer. */
        class ForwardedAnswer {

            /**
             * Constructs a new ForwardedAnswer.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IForwardedAnswer);

            /** ForwardedAnswer id. */
            id: number;

            /** ForwardedAnswer code. */
            code: number;

            /** ForwardedAnswer details. */
            details: string;

            /** ForwardedAnswer trailers. */
            trailers: mokv.v1.ForwardedAnswer.ITrailer[];

            /** ForwardedAnswer response. */
            response: Uint8Array;

            /**
             * Creates a new ForwardedAnswer instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ForwardedAnswer instance
             */
            static create(properties?: mokv.v1.IForwardedAnswer): mokv.v1.ForwardedAnswer;

            /**
             * Encodes the specified ForwardedAnswer message. Does not implicitly {@link mokv.v1.ForwardedAnswer.verify|verify} messages.
             * @param message ForwardedAnswer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IForwardedAnswer, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ForwardedAnswer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ForwardedAnswer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ForwardedAnswer;
        }

        namespace ForwardedAnswer {

            /** Properties of a Trailer. */
            interface ITrailer {

                /** Trailer name */
                name?: (string|null);

                /** Trailer value */
                value?: (string|null);
            }

            /** Represents a Trailer. */
            class Trailer {

                /**
                 * Constructs a new Trailer.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: mokv.v1.ForwardedAnswer.ITrailer);

                /** Trailer name. */
                name: string;

                /** Trailer value. */
                value: string;

                /**
                 * Creates a new Trailer instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns Trailer instance
                 */
                static create(properties?: mokv.v1.ForwardedAnswer.ITrailer): mokv.v1.ForwardedAnswer.Trailer;

                /**
                 * Encodes the specified Trailer message. Does not implicitly {@link mokv.v1.ForwardedAnswer.Trailer.verify|verify} messages.
                 * @param message Trailer message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: mokv.v1.ForwardedAnswer.ITrailer, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Trailer message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Trailer
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.ForwardedAnswer.Trailer;
            }
        }

        /** Properties of a CommitKeysRequest. */
        interface ICommitKeysRequest {

            /** CommitKeysRequest baseVersion */
            baseVersion?: (number|null);

            /** CommitKeysRequest fingerprints */
            fingerprints?: (string[]|null);
        }

        /** Represents a CommitKeysRequest. */
        class CommitKeysRequest {

            /**
             * Constructs a new CommitKeysRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICommitKeysRequest);

            /** CommitKeysRequest baseVersion. */
            baseVersion: number;

            /** CommitKeysRequest fingerprints. */
            fingerprints: string[];

            /**
             * Creates a new CommitKeysRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CommitKeysRequest instance
             */
            static create(properties?: mokv.v1.ICommitKeysRequest): mokv.v1.CommitKeysRequest;

            /**
             * Encodes the specified CommitKeysRequest message. Does not implicitly {@link mokv.v1.CommitKeysRequest.verify|verify} messages.
             * @param message CommitKeysRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICommitKeysRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CommitKeysRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CommitKeysRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CommitKeysRequest;
        }

        /** Properties of a CommitKeysResponse. */
        interface ICommitKeysResponse {
        }

        /** Represents a CommitKeysResponse. */
        class CommitKeysResponse {

            /**
             * Constructs a new CommitKeysResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.ICommitKeysResponse);

            /**
             * Creates a new CommitKeysResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CommitKeysResponse instance
             */
            static create(properties?: mokv.v1.ICommitKeysResponse): mokv.v1.CommitKeysResponse;

            /**
             * Encodes the specified CommitKeysResponse message. Does not implicitly {@link mokv.v1.CommitKeysResponse.verify|verify} messages.
             * @param message CommitKeysResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.ICommitKeysResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CommitKeysResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns CommitKeysResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.CommitKeysResponse;
        }

        /** Properties of a FetchKeysRequest. */
        interface IFetchKeysRequest {

            /** FetchKeysRequest member */
            member?: (string|null);

            /** FetchKeysRequest fingerprints */
            fingerprints?: (string[]|null);

            /** FetchKeysRequest signature */
            signature?: (Uint8Array|null);

            /** FetchKeysRequest installedVersion */
            installedVersion?: (number|null);
        }

        /** Represents a FetchKeysRequest. */
        class FetchKeysRequest {

            /**
             * Constructs a new FetchKeysRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IFetchKeysRequest);

            /** FetchKeysRequest member. */
            member: string;

            /** FetchKeysRequest fingerprints. */
            fingerprints: string[];

            /** FetchKeysRequest signature. */
            signature: Uint8Array;

            /** FetchKeysRequest installedVersion. */
            installedVersion: number;

            /**
             * Creates a new FetchKeysRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FetchKeysRequest instance
             */
            static create(properties?: mokv.v1.IFetchKeysRequest): mokv.v1.FetchKeysRequest;

            /**
             * Encodes the specified FetchKeysRequest message. Does not implicitly {@link mokv.v1.FetchKeysRequest.verify|verify} messages.
             * @param message FetchKeysRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IFetchKeysRequest, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FetchKeysRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FetchKeysRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.FetchKeysRequest;
        }

        /** Properties of a FetchKeysResponse. */
        interface IFetchKeysResponse {

            /** FetchKeysResponse keys */
            keys?: (Uint8Array[]|null);
        }

        /** Represents a FetchKeysResponse. */
        class FetchKeysResponse {

            /**
             * Constructs a new FetchKeysResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: mokv.v1.IFetchKeysResponse);

            /** FetchKeysResponse keys. */
            keys: Uint8Array[];

            /**
             * Creates a new FetchKeysResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FetchKeysResponse instance
             */
            static create(properties?: mokv.v1.IFetchKeysResponse): mokv.v1.FetchKeysResponse;

            /**
             * Encodes the specified FetchKeysResponse message. Does not implicitly {@link mokv.v1.FetchKeysResponse.verify|verify} messages.
             * @param message FetchKeysResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: mokv.v1.IFetchKeysResponse, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FetchKeysResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns FetchKeysResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mokv.v1.FetchKeysResponse;
        }
    }
}

/** Namespace grpc. */
export namespace grpc {

    /** Namespace health. */
    namespace health {

        /** Namespace v1. */
        namespace v1 {

            /** Properties of a HealthCheckRequest. */
            interface IHealthCheckRequest {

                /** HealthCheckRequest service */
                service?: (string|null);
            }

            /** Represents a HealthCheckRequest. */
            class HealthCheckRequest {

                /**
                 * Constructs a new HealthCheckRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.health.v1.IHealthCheckRequest);

                /** HealthCheckRequest service. */
                service: string;

                /**
                 * Creates a new HealthCheckRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns HealthCheckRequest instance
                 */
                static create(properties?: grpc.health.v1.IHealthCheckRequest): grpc.health.v1.HealthCheckRequest;

                /**
                 * Encodes the specified HealthCheckRequest message. Does not implicitly {@link grpc.health.v1.HealthCheckRequest.verify|verify} messages.
                 * @param message HealthCheckRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.health.v1.IHealthCheckRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a HealthCheckRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns HealthCheckRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.health.v1.HealthCheckRequest;
            }

            /** Properties of a HealthCheckResponse. */
            interface IHealthCheckResponse {

                /** HealthCheckResponse status */
                status?: (grpc.health.v1.HealthCheckResponse.ServingStatus|null);
            }

            /** Represents a HealthCheckResponse. */
            class HealthCheckResponse {

                /**
                 * Constructs a new HealthCheckResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.health.v1.IHealthCheckResponse);

                /** HealthCheckResponse status. */
                status: grpc.health.v1.HealthCheckResponse.ServingStatus;

                /**
                 * Creates a new HealthCheckResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns HealthCheckResponse instance
                 */
                static create(properties?: grpc.health.v1.IHealthCheckResponse): grpc.health.v1.HealthCheckResponse;

                /**
                 * Encodes the specified HealthCheckResponse message. Does not implicitly {@link grpc.health.v1.HealthCheckResponse.verify|verify} messages.
                 * @param message HealthCheckResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.health.v1.IHealthCheckResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a HealthCheckResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns HealthCheckResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.health.v1.HealthCheckResponse;
            }

            namespace HealthCheckResponse {

                /** ServingStatus enum. */
                enum ServingStatus {

                    /** UNKNOWN value */
                    UNKNOWN = 0,

                    /** SERVING value */
                    SERVING = 1,

                    /** NOT_SERVING value */
                    NOT_SERVING = 2,

                    /** SERVICE_UNKNOWN value */
                    SERVICE_UNKNOWN = 3
                }
            }
        }
    }

    /** Namespace reflection. */
    namespace reflection {

        /** Namespace v1. */
        namespace v1 {

            /** Properties of a ServerReflectionRequest. */
            interface IServerReflectionRequest {

                /** ServerReflectionRequest host */
                host?: (string|null);

                /** ServerReflectionRequest fileByFilename */
                fileByFilename?: (string|null);

                /** ServerReflectionRequest fileContainingSymbol */
                fileContainingSymbol?: (string|null);

                /** ServerReflectionRequest fileContainingExtension */
                fileContainingExtension?: (grpc.reflection.v1.IExtensionRequest|null);

                /** ServerReflectionRequest allExtensionNumbersOfType */
                allExtensionNumbersOfType?: (string|null);

                /** ServerReflectionRequest listServices */
                listServices?: (string|null);

                /** ServerReflectionRequest messageRequest */
                messageRequest?: ("fileByFilename"|"fileContainingSymbol"|"fileContainingExtension"|"allExtensionNumbersOfType"|"listServices");
            }

            /** Represents a ServerReflectionRequest. */
            class ServerReflectionRequest {

                /**
                 * Constructs a new ServerReflectionRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IServerReflectionRequest);

                /** ServerReflectionRequest host. */
                host: string;

                /** ServerReflectionRequest fileByFilename. */
                fileByFilename?: (string|null);

                /** ServerReflectionRequest fileContainingSymbol. */
                fileContainingSymbol?: (string|null);

                /** ServerReflectionRequest fileContainingExtension. */
                fileContainingExtension?: (grpc.reflection.v1.IExtensionRequest|null);

                /** ServerReflectionRequest allExtensionNumbersOfType. */
                allExtensionNumbersOfType?: (string|null);

                /** ServerReflectionRequest listServices. */
                listServices?: (string|null);

                /** ServerReflectionRequest messageRequest. */
                messageRequest?: ("fileByFilename"|"fileContainingSymbol"|"fileContainingExtension"|"allExtensionNumbersOfType"|"listServices");

                /**
                 * Creates a new ServerReflectionRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ServerReflectionRequest instance
                 */
                static create(properties?: grpc.reflection.v1.IServerReflectionRequest): grpc.reflection.v1.ServerReflectionRequest;

                /**
                 * Encodes the specified ServerReflectionRequest message. Does not implicitly {@link grpc.reflection.v1.ServerReflectionRequest.verify|verify} messages.
                 * @param message ServerReflectionRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.IServerReflectionRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ServerReflectionRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ServerReflectionRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ServerReflectionRequest;
            }

            /** Properties of an ExtensionRequest. */
            interface IExtensionRequest {

                /** ExtensionRequest containingType */
                containingType?: (string|null);

                /** ExtensionRequest extensionNumber */
                extensionNumber?: (number|null);
            }

            /** Represents an ExtensionRequest. */
            class ExtensionRequest {

                /**
                 * Constructs a new ExtensionRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IExtensionRequest);

                /** ExtensionRequest containingType. */
                containingType: string;

                /** ExtensionRequest extensionNumber. */
                extensionNumber: number;

                /**
                 * Creates a new ExtensionRequest instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ExtensionRequest instance
                 */
                static create(properties?: grpc.reflection.v1.IExtensionRequest): grpc.reflection.v1.ExtensionRequest;

                /**
                 * Encodes the specified ExtensionRequest message. Does not implicitly {@link grpc.reflection.v1.ExtensionRequest.verify|verify} messages.
                 * @param message ExtensionRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.IExtensionRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ExtensionRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ExtensionRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ExtensionRequest;
            }

            /** Properties of a ServerReflectionResponse. */
            interface IServerReflectionResponse {

                /** ServerReflectionResponse validHost */
                validHost?: (string|null);

                /** ServerReflectionResponse originalRequest */
                originalRequest?: (grpc.reflection.v1.IServerReflectionRequest|null);

                /** ServerReflectionResponse fileDescriptorResponse */
                fileDescriptorResponse?: (grpc.reflection.v1.IFileDescriptorResponse|null);

                /** ServerReflectionResponse allExtensionNumbersResponse */
                allExtensionNumbersResponse?: (grpc.reflection.v1.IExtensionNumberResponse|null);

                /** ServerReflectionResponse listServicesResponse */
                listServicesResponse?: (grpc.reflection.v1.IListServiceResponse|null);

                /** ServerReflectionResponse errorResponse */
                errorResponse?: (grpc.reflection.v1.IErrorResponse|null);

                /** ServerReflectionResponse messageResponse */
                messageResponse?: ("fileDescriptorResponse"|"allExtensionNumbersResponse"|"listServicesResponse"|"errorResponse");
            }

            /** Represents a ServerReflectionResponse. */
            class ServerReflectionResponse {

                /**
                 * Constructs a new ServerReflectionResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IServerReflectionResponse);

                /** ServerReflectionResponse validHost. */
                validHost: string;

                /** ServerReflectionResponse originalRequest. */
                originalRequest?: (grpc.reflection.v1.IServerReflectionRequest|null);

                /** ServerReflectionResponse fileDescriptorResponse. */
                fileDescriptorResponse?: (grpc.reflection.v1.IFileDescriptorResponse|null);

                /** ServerReflectionResponse allExtensionNumbersResponse. */
                allExtensionNumbersResponse?: (grpc.reflection.v1.IExtensionNumberResponse|null);

                /** ServerReflectionResponse listServicesResponse. */
                listServicesResponse?: (grpc.reflection.v1.IListServiceResponse|null);

                /** ServerReflectionResponse errorResponse. */
                errorResponse?: (grpc.reflection.v1.IErrorResponse|null);

                /** ServerReflectionResponse messageResponse. */
                messageResponse?: ("fileDescriptorResponse"|"allExtensionNumbersResponse"|"listServicesResponse"|"errorResponse");

                /**
                 * Creates a new ServerReflectionResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ServerReflectionResponse instance
                 */
                static create(properties?: grpc.reflection.v1.IServerReflectionResponse): grpc.reflection.v1.ServerReflectionResponse;

                /**
                 * Encodes the specified ServerReflectionResponse message. Does not implicitly {@link grpc.reflection.v1.ServerReflectionResponse.verify|verify} messages.
                 * @param message ServerReflectionResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.IServerReflectionResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ServerReflectionResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ServerReflectionResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ServerReflectionResponse;
            }

            /** Properties of a FileDescriptorResponse. */
            interface IFileDescriptorResponse {

                /** FileDescriptorResponse fileDescriptorProto */
                fileDescriptorProto?: (Uint8Array[]|null);
            }

            /** Represents a FileDescriptorResponse. */
            class FileDescriptorResponse {

                /**
                 * Constructs a new FileDescriptorResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IFileDescriptorResponse);

                /** FileDescriptorResponse fileDescriptorProto. */
                fileDescriptorProto: Uint8Array[];

                /**
                 * Creates a new FileDescriptorResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns FileDescriptorResponse instance
                 */
                static create(properties?: grpc.reflection.v1.IFileDescriptorResponse): grpc.reflection.v1.FileDescriptorResponse;

                /**
                 * Encodes the specified FileDescriptorResponse message. Does not implicitly {@link grpc.reflection.v1.FileDescriptorResponse.verify|verify} messages.
                 * @param message FileDescriptorResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.IFileDescriptorResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a FileDescriptorResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns FileDescriptorResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.FileDescriptorResponse;
            }

            /** Properties of an ExtensionNumberResponse. */
            interface IExtensionNumberResponse {

                /** ExtensionNumberResponse baseTypeName */
                baseTypeName?: (string|null);

                /** ExtensionNumberResponse extensionNumber */
                extensionNumber?: (number[]|null);
            }

            /** Represents an ExtensionNumberResponse. */
            class ExtensionNumberResponse {

                /**
                 * Constructs a new ExtensionNumberResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IExtensionNumberResponse);

                /** ExtensionNumberResponse baseTypeName. */
                baseTypeName: string;

                /** ExtensionNumberResponse extensionNumber. */
                extensionNumber: number[];

                /**
                 * Creates a new ExtensionNumberResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ExtensionNumberResponse instance
                 */
                static create(properties?: grpc.reflection.v1.IExtensionNumberResponse): grpc.reflection.v1.ExtensionNumberResponse;

                /**
                 * Encodes the specified ExtensionNumberResponse message. Does not implicitly {@link grpc.reflection.v1.ExtensionNumberResponse.verify|verify} messages.
                 * @param message ExtensionNumberResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.IExtensionNumberResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ExtensionNumberResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ExtensionNumberResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ExtensionNumberResponse;
            }

            /** Properties of a ListServiceResponse. */
            interface IListServiceResponse {

                /** ListServiceResponse service */
                service?: (grpc.reflection.v1.IServiceResponse[]|null);
            }

            /** Represents a ListServiceResponse. */
            class ListServiceResponse {

                /**
                 * Constructs a new ListServiceResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IListServiceResponse);

                /** ListServiceResponse service. */
                service: grpc.reflection.v1.IServiceResponse[];

                /**
                 * Creates a new ListServiceResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ListServiceResponse instance
                 */
                static create(properties?: grpc.reflection.v1.IListServiceResponse): grpc.reflection.v1.ListServiceResponse;

                /**
                 * Encodes the specified ListServiceResponse message. Does not implicitly {@link grpc.reflection.v1.ListServiceResponse.verify|verify} messages.
                 * @param message ListServiceResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.IListServiceResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListServiceResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ListServiceResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ListServiceResponse;
            }

            /** Properties of a ServiceResponse. */
            interface IServiceResponse {

                /** ServiceResponse name */
                name?: (string|null);
            }

            /** Represents a ServiceResponse. */
            class ServiceResponse {

                /**
                 * Constructs a new ServiceResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IServiceResponse);

                /** ServiceResponse name. */
                name: string;

                /**
                 * Creates a new ServiceResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ServiceResponse instance
                 */
                static create(properties?: grpc.reflection.v1.IServiceResponse): grpc.reflection.v1.ServiceResponse;

                /**
                 * Encodes the specified ServiceResponse message. Does not implicitly {@link grpc.reflection.v1.ServiceResponse.verify|verify} messages.
                 * @param message ServiceResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.IServiceResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ServiceResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ServiceResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ServiceResponse;
            }

            /** Properties of an ErrorResponse. */
            interface IErrorResponse {

                /** ErrorResponse errorCode */
                errorCode?: (number|null);

                /** ErrorResponse errorMessage */
                errorMessage?: (string|null);
            }

            /** Represents an ErrorResponse. */
            class ErrorResponse {

                /**
                 * Constructs a new ErrorResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.IErrorResponse);

                /** ErrorResponse errorCode. */
                errorCode: number;

                /** ErrorResponse errorMessage. */
                errorMessage: string;

                /**
                 * Creates a new ErrorResponse instance using the specified properties.
                 * @param [properties] Properties to set
                 * @returns ErrorResponse instance
                 */
                static create(properties?: grpc.reflection.v1.IErrorResponse): grpc.reflection.v1.ErrorResponse;

                /**
                 * Encodes the specified ErrorResponse message. Does not implicitly {@link grpc.reflection.v1.ErrorResponse.verify|verify} messages.
                 * @param message ErrorResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.IErrorResponse, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ErrorResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ErrorResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ErrorResponse;
            }
        }
    }
}

/** Namespace google. */
export namespace google {

    /** Namespace protobuf. */
    namespace protobuf {

        /** Properties of an Empty. */
        interface IEmpty {
        }

        /** Represents an Empty. */
        class Empty {

            /**
             * Constructs a new Empty.
             * @param [properties] Properties to set
             */
            constructor(properties?: google.protobuf.IEmpty);

            /**
             * Creates a new Empty instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Empty instance
             */
            static create(properties?: google.protobuf.IEmpty): google.protobuf.Empty;

            /**
             * Encodes the specified Empty message. Does not implicitly {@link google.protobuf.Empty.verify|verify} messages.
             * @param message Empty message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: google.protobuf.IEmpty, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Empty message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Empty
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): google.protobuf.Empty;
        }

        /** Properties of an Any. */
        interface IAny {

            /** Any type_url */
            type_url?: (string|null);

            /** Any value */
            value?: (Uint8Array|null);
        }

        /** Represents an Any. */
        class Any {

            /**
             * Constructs a new Any.
             * @param [properties] Properties to set
             */
            constructor(properties?: google.protobuf.IAny);

            /** Any type_url. */
            type_url: string;

            /** Any value. */
            value: Uint8Array;

            /**
             * Creates a new Any instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Any instance
             */
            static create(properties?: google.protobuf.IAny): google.protobuf.Any;

            /**
             * Encodes the specified Any message. Does not implicitly {@link google.protobuf.Any.verify|verify} messages.
             * @param message Any message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: google.protobuf.IAny, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Any message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Any
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): google.protobuf.Any;
        }
    }

    /** Namespace rpc. */
    namespace rpc {

        /** Properties of a Status. */
        interface IStatus {

            /** Status code */
            code?: (number|null);

            /** Status message */
            message?: (string|null);

            /** Status details */
            details?: (google.protobuf.IAny[]|null);
        }

        /** Represents a Status. */
        class Status {

            /**
             * Constructs a new Status.
             * @param [properties] Properties to set
             */
            constructor(properties?: google.rpc.IStatus);

            /** Status code. */
            code: number;

            /** Status message. */
            message: string;

            /** Status details. */
            details: google.protobuf.IAny[];

            /**
             * Creates a new Status instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Status instance
             */
            static create(properties?: google.rpc.IStatus): google.rpc.Status;

            /**
             * Encodes the specified Status message. Does not implicitly {@link google.rpc.Status.verify|verify} messages.
             * @param message Status message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: google.rpc.IStatus, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Status message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns Status
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): google.rpc.Status;
        }

        /** Properties of an ErrorInfo. */
        interface IErrorInfo {

            /** ErrorInfo reason */
            reason?: (string|null);

            /** ErrorInfo domain */
            domain?: (string|null);

            /** ErrorInfo metadata */
            metadata?: ({ [k: string]: string }|null);
        }

        /** Represents an ErrorInfo. */
        class ErrorInfo {

            /**
             * Constructs a new ErrorInfo.
             * @param [properties] Properties to set
             */
            constructor(properties?: google.rpc.IErrorInfo);

            /** ErrorInfo reason. */
            reason: string;

            /** ErrorInfo domain. */
            domain: string;

            /** ErrorInfo metadata. */
            metadata: { [k: string]: string };

            /**
             * Creates a new ErrorInfo instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ErrorInfo instance
             */
            static create(properties?: google.rpc.IErrorInfo): google.rpc.ErrorInfo;

            /**
             * Encodes the specified ErrorInfo message. Does not implicitly {@link google.rpc.ErrorInfo.verify|verify} messages.
             * @param message ErrorInfo message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: google.rpc.IErrorInfo, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ErrorInfo message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns ErrorInfo
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): google.rpc.ErrorInfo;
        }
    }
}
