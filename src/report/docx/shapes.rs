//! Writes a drawing as a group of DrawingML shapes, which Word and LibreOffice can edit.

use crate::report::drawing::{Colour, Drawing, Label, Line, Shape, WIDTH};
use crate::report::escaped;

const DRAWING_ML: &str = "http://schemas.openxmlformats.org/drawingml/2006/main";
const GROUP: &str = "http://schemas.microsoft.com/office/word/2010/wordprocessingGroup";

/// Converts points to English Metric Units.
fn emu(points: f64) -> i64 {
    (points * 12_700.0).round() as i64
}

/// Returns the contents of a Word run that shows the drawing. `number` must be unique within the
/// document.
pub(super) fn group(drawing: &Drawing, number: usize, about: &str) -> String {
    let (width, height) = (emu(WIDTH), emu(drawing.height));
    // LibreOffice scales a group to the bounding box of its shapes, so add an invisible frame with
    // the size of the whole drawing.
    let frame = shape(
        number * 10_000,
        (0.0, 0.0),
        (WIDTH, drawing.height),
        "",
        "rect",
        "<a:noFill/><a:ln><a:noFill/></a:ln>",
        "<wps:bodyPr/>",
    );
    let shapes = (number * 10_000 + 1..).zip(&drawing.shapes).map(|(id, shape)| match shape {
        Shape::Line(it) => line(id, it),
        Shape::Label(it) => label(id, it),
    });
    format!(
        "<mc:AlternateContent><mc:Choice Requires=\"wpg\"><w:drawing>\
         <wp:inline distT=\"0\" distB=\"0\" distL=\"0\" distR=\"0\">\
         <wp:extent cx=\"{width}\" cy=\"{height}\"/>\
         <wp:docPr id=\"{number}\" name=\"Figure {number}\" descr=\"{}\"/><wp:cNvGraphicFramePr/>\
         <a:graphic xmlns:a=\"{DRAWING_ML}\"><a:graphicData uri=\"{GROUP}\">\
         <wpg:wgp><wpg:cNvGrpSpPr/><wpg:grpSpPr><a:xfrm>\
         <a:off x=\"0\" y=\"0\"/><a:ext cx=\"{width}\" cy=\"{height}\"/>\
         <a:chOff x=\"0\" y=\"0\"/><a:chExt cx=\"{width}\" cy=\"{height}\"/>\
         </a:xfrm></wpg:grpSpPr>{frame}{}</wpg:wgp></a:graphicData></a:graphic>\
         </wp:inline></w:drawing></mc:Choice><mc:Fallback/></mc:AlternateContent>",
        escaped(about),
        shapes.collect::<String>(),
    )
}

fn shape(
    id: usize,
    at: (f64, f64),
    size: (f64, f64),
    flips: &str,
    geometry: &str,
    paint: &str,
    body: &str,
) -> String {
    let [x, y, width, height] = [at.0, at.1, size.0, size.1].map(emu);
    format!(
        "<wps:wsp><wps:cNvPr id=\"{id}\" name=\"Shape {id}\"/><wps:cNvSpPr/><wps:spPr>\
         <a:xfrm{flips}><a:off x=\"{x}\" y=\"{y}\"/>\
         <a:ext cx=\"{width}\" cy=\"{height}\"/></a:xfrm>\
         <a:prstGeom prst=\"{geometry}\"><a:avLst/></a:prstGeom>{paint}</wps:spPr>{body}</wps:wsp>"
    )
}

fn solid(colour: Colour) -> String {
    format!("<a:solidFill><a:srgbClr val=\"{}\"/></a:solidFill>", colour.name_and_hex().1)
}

fn line(id: usize, line: &Line) -> String {
    let ((x1, y1), (x2, y2)) = (line.from, line.to);
    // A line runs from the top left to the bottom right of its box unless it is flipped.
    let flips = format!(" flipH=\"{}\" flipV=\"{}\"", u8::from(x2 < x1), u8::from(y2 < y1));
    let dashes = if line.is_dashed { "<a:prstDash val=\"sysDash\"/>" } else { "" };
    let head =
        if line.has_head { "<a:tailEnd type=\"triangle\" w=\"sm\" len=\"med\"/>" } else { "" };
    let paint = format!(
        "<a:ln w=\"{}\" cap=\"flat\">{}{dashes}{head}</a:ln>",
        emu(line.width),
        solid(line.colour)
    );
    let (at, size) = ((x1.min(x2), y1.min(y2)), ((x2 - x1).abs(), (y2 - y1).abs()));
    shape(id, at, size, &flips, "line", &paint, "<wps:bodyPr/>")
}

fn label(id: usize, label: &Label) -> String {
    let paint = label.fill.map_or_else(|| "<a:noFill/>".into(), solid) + "<a:ln><a:noFill/></a:ln>";
    let body = format!(
        "<wps:txbx><w:txbxContent><w:p><w:pPr>\
         <w:spacing w:before=\"0\" w:after=\"0\" w:line=\"{}\" w:lineRule=\"exact\"/>\
         <w:jc w:val=\"{}\"/></w:pPr><w:r><w:rPr>\
         <w:rFonts w:ascii=\"Arial\" w:hAnsi=\"Arial\" w:eastAsia=\"SimHei\"/>\
         {}<w:color w:val=\"{}\"/><w:sz w:val=\"{}\"/></w:rPr>\
         <w:t xml:space=\"preserve\">{}</w:t></w:r></w:p></w:txbxContent></wps:txbx>\
         <wps:bodyPr wrap=\"square\" lIns=\"0\" tIns=\"0\" rIns=\"0\" bIns=\"0\" anchor=\"ctr\">\
         <a:noAutofit/></wps:bodyPr>",
        (label.font_size * 23.0).round(),
        if label.is_centred { "center" } else { "left" },
        if label.is_bold { "<w:b/>" } else { "" },
        label.colour.name_and_hex().1,
        (label.font_size * 2.0).round(),
        escaped(&label.text),
    );
    let body = if label.text.is_empty() { "<wps:bodyPr/>" } else { &body };
    shape(id, label.at, label.size, "", "rect", &paint, body)
}
