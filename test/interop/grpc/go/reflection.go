package main

import (
	"context"
	"fmt"

	"google.golang.org/grpc"
	health "google.golang.org/grpc/health/grpc_health_v1"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

type reflectionStream = reflection.ServerReflection_ServerReflectionInfoClient

// reflected mimics grpcurl: it lists the services, fetches their descriptors, and uses them to make a call. Each
// service must also be registered with the health service.
func reflected(ctx context.Context, conn *grpc.ClientConn) (any, error) {
	stream, err := reflection.NewServerReflectionClient(conn).ServerReflectionInfo(ctx)
	if err != nil {
		return nil, err
	}
	answer := ask(stream, &reflection.ServerReflectionRequest{
		MessageRequest: &reflection.ServerReflectionRequest_ListServices{},
	})
	names := []string{}
	for _, service := range answer.GetListServicesResponse().GetService() {
		names = append(names, string(describe(stream, service.Name).FullName()))
		if _, err := health.NewHealthClient(conn).Check(ctx, &health.HealthCheckRequest{Service: service.Name}); err != nil {
			return nil, err
		}
	}
	batch := describe(stream, "mokv.v1.KV").Methods().ByName("Batch")
	request, response := dynamicpb.NewMessage(batch.Input()), dynamicpb.NewMessage(batch.Output())
	set := `{"set": {"key": "go/reflected", "ttl_ms": 60000, "condition": {"absent": true}}}`
	fatal(protojson.Unmarshal(fmt.Appendf(nil, `{"operations": [%s, %s]}`, set, set), request))
	err = conn.Invoke(ctx, "/mokv.v1.KV/Batch", request, response)
	return map[string]any{"services": names, "batch": protojson.Format(response)}, err
}

// describe exits unless the service's file descriptors are valid and complete.
func describe(stream reflectionStream, service string) protoreflect.ServiceDescriptor {
	answer := ask(stream, &reflection.ServerReflectionRequest{
		MessageRequest: &reflection.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: service},
	})
	set := &descriptorpb.FileDescriptorSet{}
	for _, encoded := range answer.GetFileDescriptorResponse().GetFileDescriptorProto() {
		file := &descriptorpb.FileDescriptorProto{}
		fatal(proto.Unmarshal(encoded, file))
		set.File = append(set.File, file)
	}
	files, err := protodesc.NewFiles(set)
	fatal(err)
	found, err := files.FindDescriptorByName(protoreflect.FullName(service))
	fatal(err)
	return found.(protoreflect.ServiceDescriptor)
}

func ask(stream reflectionStream, request *reflection.ServerReflectionRequest) *reflection.ServerReflectionResponse {
	fatal(stream.Send(request))
	answer, err := stream.Recv()
	fatal(err)
	return answer
}
